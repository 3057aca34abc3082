//! Finds the scaled groups of a `CloudFormation` template, with their policies and alarms.

use std::rc::Rc;

use quorate_autoscale::Policy;

use super::aws::{self, Rule};
use crate::choose::{Candidate, Format};
use crate::yaml::{Fields, Node, Value};
use crate::{CloudError, CloudFault, Note};

/// The Auto Scaling groups and scalable targets that have a scaling policy, named by their logical IDs.
pub(super) fn candidates(mut template: Node) -> Vec<Candidate> {
    let parameters = template.take("Parameters");
    let default = |name: &str| parameters.as_ref()?.text_at(&[name, "Default"]);
    template.substitute(&|node| default(reference(node)?));
    if let Some(Value::Mapping(resources)) =
        template.field_mut("Resources").map(|node| &mut node.value)
    {
        for (_, resource) in resources {
            if let Some(id) = resource
                .field_mut("Properties")
                .and_then(|node| node.field_mut("ResourceId"))
            {
                *id = Node::text(id.place, &with_defaults(&expression(id), &default));
            }
        }
    }
    let template = Rc::new(template);
    let groups =
        resources(&template, "::AutoScalingGroup").chain(resources(&template, "::ScalableTarget"));
    groups
        .filter(|(id, _)| attached(&template, "::ScalingPolicy", id).next().is_some())
        .map(|(id, _)| Candidate {
            format: Format::CloudFormation,
            name: id.to_owned(),
            node: Rc::clone(&template),
        })
        .collect()
}

pub(super) fn policy(
    template: &Node,
    group: &str,
    notes: &mut Vec<Note>,
) -> Result<Policy, CloudError> {
    let properties = |id: &str| {
        Fields::of("", template)?
            .mapping("Resources")?
            .mapping(id)?
            .mapping("Properties")
    };
    let mut note =
        |id: &str, message: &str| notes.push(Note::unmodelled(format!("Resources.{id}"), message));
    let mut rules = Vec::new();
    for id in attached(template, "::ScalingPolicy", group) {
        if template.at(&["Resources", id, "Condition"]).is_some() {
            note(id, "imported as if its Condition were true");
        }
        let mut alarms = Vec::new();
        for (name, alarm) in resources(template, "::CloudWatch::Alarm") {
            let invokes = |list| {
                alarm
                    .items_at(&[list])
                    .iter()
                    .any(|action| reference(action) == Some(id))
            };
            if invokes("AlarmActions") && alarm.text_at(&["ActionsEnabled"]) != Some("false") {
                alarms.push(properties(name)?);
            }
            if invokes("OKActions") || invokes("InsufficientDataActions") {
                note(name, "only its AlarmActions are imported");
            }
        }
        rules.push(Rule {
            policy: properties(id)?,
            alarms,
        });
    }
    for id in attached(template, "::ScheduledAction", group) {
        note(id, aws::NO_SCHEDULE);
    }
    for id in unmatched(template, group) {
        note(
            id,
            "ignored: its ResourceId matches no scalable target; write both alike, or use ScalingTargetId",
        );
    }
    aws::policy(properties(group)?, rules, notes).map_err(|mut error| {
        if matches!(error.fault, CloudFault::WrongKind { expected: "a scalar", .. }) {
            let message = "CloudFormation computes this value on deployment; replace it with a literal, \
                           or with a parameter that has a Default";
            error.fault = CloudFault::Policy(message.to_owned());
        }
        error
    })
}

/// The logical ID and properties of each resource whose type ends in `kind`.
fn resources<'a>(template: &'a Node, kind: &'a str) -> impl Iterator<Item = (&'a str, &'a Node)> {
    template
        .entries_at(&["Resources"])
        .iter()
        .filter_map(move |(id, resource)| {
            let properties = resource.field("Properties")?;
            resource
                .text_at(&["Type"])?
                .ends_with(kind)
                .then_some((id.as_str(), properties))
        })
}

/// The logical IDs of the resources of a kind that belong to `group`.
fn attached<'a>(
    template: &'a Node,
    kind: &'a str,
    group: &'a str,
) -> impl Iterator<Item = &'a str> {
    let name = template.text_at(&["Resources", group, "Properties", "AutoScalingGroupName"]);
    let target = template
        .at(&["Resources", group, "Properties"])
        .and_then(scalable_target);
    resources(template, kind).filter_map(move |(id, properties)| {
        let owner = properties
            .field("AutoScalingGroupName")
            .or_else(|| properties.field("ScalingTargetId"));
        let belongs = match owner {
            Some(owner) => {
                (name.is_some() && owner.text_at(&[]) == name) || reference(owner) == Some(group)
            }
            None => target.is_some() && scalable_target(properties) == target,
        };
        belongs.then_some(id)
    })
}

/// The policies that scale the same dimension as `group`, but whose `ResourceId` matches no target in the template.
fn unmatched<'a>(template: &'a Node, group: &str) -> impl Iterator<Item = &'a str> {
    let dimension = template.text_at(&["Resources", group, "Properties", "ScalableDimension"]);
    let targets: Vec<_> = resources(template, "::ScalableTarget")
        .map(|(_, target)| scalable_target(target))
        .collect();
    resources(template, "::ScalingPolicy").filter_map(move |(id, policy)| {
        let is_alike = dimension.is_some() && policy.text_at(&["ScalableDimension"]) == dimension;
        let is_matched =
            policy.field("ScalingTargetId").is_some() || targets.contains(&scalable_target(policy));
        (is_alike && !is_matched).then_some(id)
    })
}

/// The three properties that identify a scalable target.
fn scalable_target(properties: &Node) -> Option<[&str; 3]> {
    let [id, dimension, service] = ["ResourceId", "ScalableDimension", "ServiceNamespace"]
        .map(|name| properties.text_at(&[name]));
    Some([id?, dimension?, service?])
}

/// Writes an unevaluated expression in the syntax of `Fn::Sub`, so that different spellings of it compare equal.
fn expression(node: &Node) -> String {
    let join = |items: &[Node], separator: &str| {
        items
            .iter()
            .map(expression)
            .collect::<Vec<_>>()
            .join(separator)
    };
    // The short form of a function on a list has lost its name, so lists are told apart by their shape.
    match &node.value {
        Value::Null => String::new(),
        Value::Scalar(text) => text.clone(),
        Value::Sequence(items) => match (
            items.first().and_then(|first| first.text_at(&[])),
            &items[..],
        ) {
            (Some(separator), [_, parts])
                if separator.len() <= 2 && !parts.items_at(&[]).is_empty() =>
            {
                join(parts.items_at(&[]), separator)
            }
            _ => format!("${{{}}}", join(items, ".")),
        },
        Value::Mapping(entries) => {
            let entry = |(name, argument): &(String, Node)| match (
                name.trim_start_matches("Fn::"),
                argument.text_at(&[]),
            ) {
                ("Ref" | "GetAtt", Some(name)) => format!("${{{name}}}"),
                ("GetAtt" | "Join" | "Sub", _) => expression(argument),
                (name, _) => format!("{name}({})", expression(argument)),
            };
            entries.iter().map(entry).collect()
        }
    }
}

/// Replaces each `${Name}` in `text` by the default of that parameter, if it has a short one.
fn with_defaults<'a>(text: &str, default: &dyn Fn(&str) -> Option<&'a str>) -> String {
    let mut parts = text.split("${");
    let mut result = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let known = part
            .split_once('}')
            .and_then(|(name, rest)| Some([default(name)?, rest]));
        result.extend(
            known
                .filter(|[value, _]| value.len() <= 256)
                .unwrap_or(["${", part]),
        );
    }
    result
}

/// The parameter or resource that an intrinsic function refers to.
fn reference(node: &Node) -> Option<&str> {
    let [(function, argument)] = node.entries_at(&[]) else {
        return None;
    };
    let text = argument
        .items_at(&[])
        .first()
        .unwrap_or(argument)
        .text_at(&[])?;
    match function.trim_start_matches("Fn::") {
        "Ref" | "GetAtt" => text.split('.').next(),
        "Sub" => text.strip_prefix("${")?.strip_suffix('}'),
        _ => None,
    }
}
