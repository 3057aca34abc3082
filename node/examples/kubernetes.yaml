# Three Raft nodes in a StatefulSet. The section "Kubernetes" of docs/guides/operating-raft.md explains how to use it.
# Supply your own image, and the Secret `service`.
apiVersion: v1
kind: ConfigMap
metadata: { name: members }
data: { service-0: "1 create", service-1: "2 create", service-2: "3 create" }
---
apiVersion: v1
kind: Service
metadata: { name: service }
spec:
  clusterIP: None
  publishNotReadyAddresses: true # The nodes must find each other before they are ready.
  selector: { app: service }
  ports: [{ name: raft, port: 7000 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: service }
spec:
  serviceName: service
  replicas: 3
  podManagementPolicy: Parallel # One pod alone never gets ready.
  selector: { matchLabels: { app: service } }
  template:
    metadata: { labels: { app: service } }
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: service } } }
      containers:
        - name: service
          image: your-image
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: SECRET, valueFrom: { secretKeyRef: { name: service, key: secret } } }
          readinessProbe: { httpGet: { path: /ready, port: 8080 } } # Answer it after a successful `read`.
          volumeMounts: [{ name: data, mountPath: /data }, { name: members, mountPath: /etc/members }]
      volumes: [{ name: members, configMap: { name: members } }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: service }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: service } } }
