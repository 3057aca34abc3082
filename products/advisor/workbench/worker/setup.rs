//! Turns the page's settings into a study, in the way that the command line would.

use std::rc::Rc;

use quorate_advisor::study::{
    self, Assumption, Capacity, Columns, Inputs, Manifest, Study, StudyError, Subject, Topic,
    WarningKind,
};
use quorate_advisor::{MetricMapping, Source, Timing};
use quorate_json as json;
use quorate_manifests::Note;
use quorate_traces::Refinement;

use super::command::policy_name;
use super::manifests::Imported;
use super::recording::Recording;
use crate::protocol::{CANNOT_REPLAY, Fact, Failure, Field, Job, Metric, Sizes, Warning};
use crate::samples;
use crate::settings::{Entry, Origin};

/// Finds the autoscaler that a policy was read from.
type Lookup<'a> = dyn Fn(&Entry) -> Option<Rc<Imported>> + 'a;

pub struct Setup {
    /// At least one. The first is the user's autoscaler.
    pub members: Vec<Member>,
    /// The inputs as the user set them.
    given: Inputs,
    /// The inputs of the study.
    pub inputs: Inputs,
    pub study: Study,
    /// The study's assumptions, with the true origin of the sizes that were taken from an earlier manifest.
    pub assumptions: Vec<Assumption>,
    is_sample: bool,
}

/// An enabled policy.
pub struct Member {
    pub entry: Entry,
    pub subject: Subject,
    pub file: Option<Rc<Imported>>,
    /// Its `--policy` argument, or `None` if the command line needs its JSON export.
    pub argument: Option<String>,
}

impl Member {
    fn new(entry: Entry, manifests: &Lookup<'_>, earlier: &[Self]) -> Result<Self, Failure> {
        let (name, file) = (&entry.name, manifests(&entry));
        let policy = json::policy(entry.policy.clone()).map_err(|error| Failure {
            sentences: vec![CANNOT_REPLAY.into(), format!("{name}: {error}.")],
            field: Field::Policy(name.clone()),
        })?;
        let argument = match &entry.origin {
            Origin::BuiltIn => Some(policy.strategy().kind().to_owned()),
            Origin::File(argument) => Some(argument.clone()),
            Origin::Sweep => None,
        };
        // The first manifest of a study describes the service. If the user's is edited, and so no longer counts as
        // one, the manifest of another service must not take its place.
        let is_foreign = |own: &Self| {
            own.entry.is_from_manifest() && own.argument.is_none() && own.entry.title != entry.title
        };
        let would_displace = entry.is_from_manifest() && earlier.first().is_some_and(is_foreign);
        // Of two files with one name, only one can be on the disk. Two policies cannot share a name either.
        let clashes = |path: &str, other: &Self| {
            let is_namesake = (entry.file.as_ref().zip(other.entry.file.as_ref()))
                .is_some_and(|(own, other)| own.name == other.name && own.hash != other.hash);
            other.argument.as_ref().is_some_and(|other_path| {
                is_namesake || policy_name(&entry, path) == policy_name(&other.entry, other_path)
            })
        };
        let argument = argument.filter(|path| {
            !entry.is_edited()
                && !would_displace
                && !earlier.iter().any(|other| clashes(path, other))
        });
        let mut subject = Subject::new(name, policy);
        subject.title.clone_from(&entry.title);
        subject.pod = entry.pod;
        subject.is_built_in = entry.has_default_guards();
        subject.mappings.clone_from(&entry.mappings);
        let notes = entry.notes.iter();
        subject.notes = notes.filter_map(|it| Note::from_text(it)).collect();
        subject.manifest = match (&file, &argument) {
            (Some(file), Some(_)) => file.manifest.clone(),
            // A link lacks the text. The study still derives its sizes from the policy, and lists values to change.
            (None, Some(path)) if entry.is_from_manifest() => Some(Manifest::new(path, "", None)),
            _ => None,
        };
        Ok(Self {
            entry,
            subject,
            file,
            argument,
        })
    }
}

impl Setup {
    pub fn new(recording: &Recording, job: Job, manifests: &Lookup<'_>) -> Result<Self, Failure> {
        let mut members = Vec::new();
        for entry in job.policies {
            members.push(Member::new(entry, manifests, &members)?);
        }
        if members.is_empty() {
            return Err(Failure::new(&"Select at least one policy", Field::Anywhere));
        }
        let subjects: Vec<_> = members.iter().map(|it| it.subject.clone()).collect();
        let mut inputs = job.inputs.clone();
        let mut study = prepare(recording, &subjects, &mut inputs)?;
        let mut assumptions = study.findings().assumptions.clone();
        let own = members.iter().find(|it| it.subject.manifest.is_some());
        if let Some(first) = job
            .first_version
            .filter(|it| own.is_none_or(|own| own.entry != *it && own.entry.pod == it.pod))
        {
            let first = Member::new(first, manifests, &[])?.subject;
            let earlier = prepare(recording, std::slice::from_ref(&first), &mut inputs.clone())?;
            if (earlier.capacity(), earlier.request_duration())
                != (study.capacity(), study.request_duration())
            {
                inputs.capacity = Some(earlier.capacity());
                inputs.request_duration = Some(earlier.request_duration());
                study = prepare(recording, &subjects, &mut inputs)?;
                keep_sizes(&mut assumptions, &earlier, &first.name);
            }
        }
        Ok(Self {
            members,
            given: job.inputs,
            inputs,
            study,
            assumptions,
            is_sample: recording.attempt.is_sample,
        })
    }

    pub fn member(&self, name: &str) -> Option<&Member> {
        self.members.iter().find(|it| it.entry.name == name)
    }

    /// Whether a policy has the same replay in both studies.
    pub fn has_service_of(&self, other: &Self) -> bool {
        let service = |it: &Self| {
            (
                it.study.model(),
                it.study.capacity(),
                it.study.request_duration(),
                it.fact(Topic::CpuLimit),
                it.fact(Topic::Interval),
                it.members[0].entry.pod,
                it.study.findings().fit.is_some(),
            )
        };
        service(self) == service(other) && self.inputs.mappings == other.inputs.mappings
    }

    pub fn sizes(&self) -> Sizes {
        let model = self.study.model();
        let pod = self.members[0].entry.pod;
        Sizes {
            rate_milli: self.study.rate_per_replica_milli(),
            request_millis: self.study.request_duration().as_millis(),
            cpu_request_milli: self.inputs.cpu_request_milli.or(pod.cpu_request_milli),
            cpu_limit_milli: self.inputs.cpu_limit_milli.or(pod.cpu_limit_milli),
            start_up_seconds: model.start_up.as_secs(),
            overload_percent: model.slo_utilization / 10,
            peak_nodes: model.peak_nodes,
            min_nodes: model.bounds.min_nodes(),
            max_nodes: model.bounds.max_nodes(),
        }
    }

    pub fn fact(&self, topic: Topic) -> Option<Fact> {
        let mut fact = fact(
            self.assumptions
                .iter()
                .find(|assumption| assumption.topic == topic)?,
        );
        // The sentence on the CPU limit also states the request.
        if topic == Topic::CpuLimit
            && fact.basis == study::Basis::Derived
            && self.given.cpu_request_milli.is_some()
        {
            fact.basis = study::Basis::Given;
        }
        Some(fact)
    }

    /// Each metric once, in the order of the names. It counts as missing if any policy lacks it.
    pub fn metrics(&self) -> Vec<Metric> {
        let unscored = self.study.findings().unscored.iter();
        let missing = unscored.flat_map(|it| &it.metrics).map(|name| Metric {
            name: name.clone(),
            source: None,
        });
        let mapped = self.assumptions.iter().filter_map(|it| {
            let mapping: MetricMapping = it.mapping.as_ref()?.parse().ok()?;
            Some(Metric {
                name: mapping.metric.clone(),
                source: Some((mapping, fact(it))),
            })
        });
        let mut metrics: Vec<Metric> = Vec::new();
        for metric in missing.chain(mapped) {
            if let Err(index) = metrics.binary_search_by(|it| it.name.cmp(&metric.name)) {
                metrics.insert(index, metric);
            }
        }
        metrics
    }

    pub fn warnings(&self) -> Vec<Warning> {
        let warnings = self.study.findings().warnings.iter();
        let is_rival = |name: &String| {
            self.members[1..]
                .iter()
                .any(|it| it.entry.name == *name && it.entry.origin == Origin::BuiltIn)
        };
        warnings
            .filter(|it| !it.policy.as_ref().is_some_and(is_rival))
            .map(|it| Warning {
                text: it.text.clone(),
                remedy: self.remedy(it),
            })
            .chain(
                self.link_warning()
                    .map(|text| Warning { text, remedy: None }),
            )
            .collect()
    }

    /// The reason why the advice that a link leads to cannot be applied as it is.
    fn link_warning(&self) -> Option<String> {
        let own = &self.members[0];
        let name = &own.entry.file.as_ref()?.name;
        if self.is_sample && samples::is_foreign(&own.entry) {
            return Some(format!(
                "This link replays {name} on synthetic traffic. Drop a recording of your own service."
            ));
        }
        (own.file.is_none() && own.subject.manifest.is_some()).then(|| {
            format!(
                "A link does not contain {name}. Drop it to get a diff. \
                 Until then, the advice can differ from the sender's."
            )
        })
    }

    fn remedy(&self, warning: &study::Warning) -> Option<(String, Inputs)> {
        let mut inputs = self.given.clone();
        let label = match warning.kind {
            WarningKind::PolicyMaximum
                if self.fact(Topic::Capacity)?.basis != study::Basis::Derived =>
            {
                let max = self
                    .member(warning.policy.as_ref()?)?
                    .subject
                    .policy
                    .bounds()
                    .max_nodes();
                let peak_nodes = max.saturating_mul(self.study.model().slo_utilization) / 1_000;
                inputs.capacity = Some(Capacity::PeakNodes(peak_nodes.max(1)));
                format!("Fit the peak to {max} replicas")
            }
            WarningKind::FleetMaximum => {
                inputs.max_nodes = None;
                "Raise the maximum".into()
            }
            WarningKind::Lookahead => {
                inputs.timing = Timing::Exact;
                "Use exact timing".into()
            }
            _ => return None,
        };
        (inputs != self.given).then_some((label, inputs))
    }
}

struct ColumnsOf<'a>(&'a Recording);

impl Columns for ColumnsOf<'_> {
    fn names(&self) -> &[String] {
        self.0.opened.columns()
    }

    fn read(&mut self, name: &str) -> Result<Vec<Option<u64>>, String> {
        self.0.column(name)
    }

    fn has_zone(&self) -> bool {
        self.0.opened.form.zone == "UTC"
    }

    fn is_invented(&self) -> bool {
        self.0.attempt.is_sample
    }
}

/// Makes a study. First removes the mappings that the settings keep for other policies and other recordings.
fn prepare(
    recording: &Recording,
    subjects: &[Subject],
    inputs: &mut Inputs,
) -> Result<Study, Failure> {
    let (trace, columns) = (recording.trace(), recording.opened.columns());
    inputs.mappings.retain(|it| match &it.source {
        Source::Column(name) => columns.contains(name),
        _ => true,
    });
    // The other timings exist to reproduce results that were computed on whole rows.
    let ticks = match inputs.timing {
        Timing::Exact => study::own_period(trace, &subjects[0].policy),
        _ => Refinement::default(),
    };
    loop {
        match Study::new(trace, ticks, &mut ColumnsOf(recording), subjects, inputs) {
            Err(StudyError::UnknownMetric { name, .. }) => {
                inputs.mappings.retain(|it| it.metric != name);
            }
            result => return result.map_err(|error| failure(&error)),
        }
    }
}

fn failure(error: &StudyError) -> Failure {
    match error {
        StudyError::NoCpuRequest => Failure {
            sentences: vec![
                "How much CPU does one replica request?".into(),
                "Enter it below, or drop a Deployment or StatefulSet that has a request for every container.".into(),
            ],
            field: Field::Details,
        },
        StudyError::NoUnit | StudyError::Capacity { .. } | StudyError::Column { .. } => {
Failure::new(error, Field::Details)
}
        _ => Failure::new(error, Field::Anywhere),
    }
}

/// Replaces the assumptions on sizes by those of the study of an earlier version of the manifest.
fn keep_sizes(assumptions: &mut [Assumption], earlier: &Study, name: &str) {
    let is_size = |it: &&Assumption| matches!(it.topic, Topic::Capacity | Topic::RequestDuration);
    for kept in earlier.findings().assumptions.iter().filter(is_size) {
        if let Some(own) = assumptions
            .iter_mut()
            .find(|it| it.topic == kept.topic && *it != kept)
        {
            own.basis = kept.basis;
            own.text = format!(
                "{} This is kept from the first version of {name}.",
                kept.text
            );
        }
    }
}

fn fact(assumption: &Assumption) -> Fact {
    Fact {
        basis: assumption.basis,
        text: assumption.text.clone(),
    }
}
