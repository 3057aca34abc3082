//! Input files that are large, or have an ordinary mistake.

use std::fs::File;

use crate::common::{file, json, refusal};

#[test]
fn a_file_beyond_its_limit_is_refused_by_its_size() {
    let path = file("too-large.log", "");
    let grown = File::options().write(true).open(&path).unwrap();
    for (command, bytes, limit) in [
        (&["run"][..], 1 << 20, "1 MiB for a scenario"),
        (&["shrink"], 1 << 20, "1 MiB for a scenario"),
        (&["import"], 16 << 20, "16 MiB for a policy or a manifest"),
        (
            &["decide", "--policy"],
            16 << 20,
            "16 MiB for a policy or a manifest",
        ),
        (&["lincheck"], 1 << 30, "1 GiB for a history"),
    ] {
        grown.set_len(bytes + 1).unwrap();
        let said = refusal(&[command, &[&path]].concat());
        assert!(said.ends_with(&format!("the limit of {limit}")), "{said}");
    }
    grown.set_len(0).unwrap();
}

#[test]
fn one_of_thousands_of_autoscalers_is_imported() {
    let item = |number| {
        format!(
            "- apiVersion: autoscaling/v1\n  kind: HorizontalPodAutoscaler\n  \
             metadata: {{name: s{number}, annotations: {{note: {}}}}}\n  \
             spec: {{maxReplicas: {number}, scaleTargetRef: {{kind: Deployment, name: s{number}}}}}\n",
            "x".repeat(400)
        )
    };
    let items: String = (2..2_002).map(item).collect();
    assert!(items.len() > 1 << 20);
    let path = file(
        "cluster.yaml",
        &format!("apiVersion: v1\nkind: List\nitems:\n{items}"),
    );
    let policy = json(&["import", &path, "--name", "s1999"]);
    assert_eq!(policy["guards"]["bounds"]["max_nodes"], 1_999);
}

#[test]
fn an_error_in_a_policy_points_at_its_cause() {
    let policy = "{\"strategy\": {\n\"kind\": \"threshold\",\n\"cpu_up\": 700\n}}\n";
    let changed = |value| policy.replace("700", value);
    for (text, cause) in [
        (
            format!("// shop\n{policy}"),
            "line 1, column 1: JSON has no comments",
        ),
        (
            format!("/* a\nb */ {policy}"),
            "line 1, column 1: JSON has no comments",
        ),
        (
            changed("700 # high"),
            "line 3, column 15: JSON has no comments",
        ),
        (
            format!("```json\n{policy}```"),
            "line 1, column 1: remove the code fence",
        ),
        (
            changed("\"700\""),
            "line 3, column 11: strategy.cpu_up: invalid type",
        ),
        (
            changed("700,\n\"cpu_up\": 900"),
            "line 4, column 1: the field `cpu_up` appears twice",
        ),
    ] {
        let said = refusal(&["decide", "--policy", &file("mistaken.json", &text)]);
        assert!(said.contains(cause), "{said}");
    }
    let said = refusal(&["import", &file("mistaken.json", policy)]);
    assert!(said.contains("this is a Quorate policy file"), "{said}");
}
