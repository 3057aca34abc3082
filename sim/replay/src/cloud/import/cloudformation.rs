//! Finds the scaled groups of a `CloudFormation` template, with their policies and alarms.

use std::rc::Rc;

use quorate_autoscale::Policy;

use super::aws::{self, Rule};
use crate::cloud::choose::{Candidate, Format};
use crate::cloud::yaml::{Fields, Node};
use crate::cloud::{CloudError, CloudFault, Note};

/// The Auto Scaling groups and scalable targets that have a scaling policy, named by their logical IDs.
pub(super) fn candidates(mut template: Node) -> Vec<Candidate> {
    if let Some(parameters) = template.take("Parameters") {
        template.substitute(&|node| parameters.text_at(&[reference(node)?, "Default"]));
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
        |id: &str, message: &str| notes.push(Note::new(format!("Resources.{id}"), message));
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
            if invokes("AlarmActions") {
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
    resources(template, kind).filter_map(move |(id, properties)| {
        let owner = properties
            .field("AutoScalingGroupName")
            .or_else(|| properties.field("ScalingTargetId"))?;
        let is_named = name.is_some() && owner.text_at(&[]) == name;
        (is_named || reference(owner) == Some(group)).then_some(id)
    })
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
