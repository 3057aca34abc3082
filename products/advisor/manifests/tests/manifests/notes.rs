//! The kinds of notes, and text that still has its byte order mark.

use quorate_manifests::hpa::NodeSize;
use quorate_manifests::{Found, Note, NoteKind};

const HPA: &str = "\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, labels: {team: shop}}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 9
  metrics:
    - type: ContainerResource
      containerResource: {name: cpu, container: app, target: {type: AverageValue, averageValue: 500m}}
    - type: Object
      object:
        describedObject: {apiVersion: v1, kind: Service, name: web}
        metric: {name: hits}
        target: {type: Value, value: 10}
behavior: {scaleDown: {selectPolicy: Disabled}}
status: {currentReplicas: 3}
---
kind: ConfigMap
";

const NOMAD: &str = r#"scaling "web" {
  min = 1
  max = 9
  policy {
    check "jobs" {
      query = "jobs_waiting"
      strategy "target-value" {
        target = 5
      }
    }
  }
}"#;

fn read(text: &str) -> Found {
    quorate_manifests::read(text, None, NodeSize::default()).unwrap()
}

#[test]
fn each_note_has_the_kind_of_its_subject() {
    let notes = [read(HPA).notes, read(NOMAD).notes].concat();
    for (path, kind) in [
        ("ConfigMap", NoteKind::Incidental),
        ("metadata.labels", NoteKind::Incidental),
        ("status", NoteKind::Incidental),
        ("behavior", NoteKind::Setting),
        (".container", NoteKind::OneContainer),
        (".describedObject", NoteKind::NeedsMetric),
        (".query", NoteKind::NeedsMetric),
    ] {
        let note = notes.iter().find(|note| note.path.ends_with(path));
        assert_eq!(note.map(|note| note.kind), Some(kind), "{path}: {notes:?}");
    }
}

#[test]
fn the_text_of_a_note_keeps_an_unmodelled_kind() {
    let mut notes = read(HPA).notes;
    notes.retain(|note| note.is_unmodelled() || note.kind == NoteKind::Setting);
    notes.push(Note::unmodelled("spec.dryRun", "line 3: ignored"));
    for note in notes {
        assert_eq!(Note::from_text(&note.to_string()), Some(note));
    }
}

#[test]
fn a_byte_order_mark_is_ignored() {
    for text in [HPA, NOMAD] {
        let (plain, marked) = (read(text), read(&format!("\u{feff}{text}")));
        assert_eq!((marked.policy, marked.notes), (plain.policy, plain.notes));
    }
}
