//! `quorate advise --prometheus`: fetches a recording for each autoscaler of a namespace, and judges it.

use std::error::Error;
use std::io::{self, IsTerminal};
use std::ops::RangeInclusive;
use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::time::Duration;
use std::{fs, thread};

use quorate_advisor::study::{Findings, Manifest, Study, Subject, Tuning};
use quorate_manifests::Excerpt;
use quorate_manifests::hpa::NodeSize;
use quorate_recordings::{Choices, TextFile};

use super::options::StudyArguments;
use super::overview::{Judged, Overview};
use crate::failure::Failure;
use crate::progress::Progress;
use crate::prometheus::options::PrometheusArguments;
use crate::prometheus::recorder::{Recorder, STEP};
use crate::prometheus::{Client, now, queries};
use crate::{atomic, input};

/// More requests at once would burden a server that also evaluates alerts.
const MAX_THREADS: usize = 4;

struct Survey<'a> {
    study: &'a StudyArguments,
    source: &'a PrometheusArguments,
    client: Client,
    times: RangeInclusive<i64>,
}

pub(super) fn advise(
    study: &StudyArguments,
    source: &PrometheusArguments,
) -> Result<ExitCode, Failure> {
    let url = source.prometheus.as_deref().unwrap_or_default();
    let timeout = Duration::from_micros(source.timeout.0.0);
    let client = Client::new(url, &source.header, timeout).map_err(Failure::Options)?;
    if source.show_queries {
        eprintln!(
            "--cpu-query '{}'\n--replicas-query '{}'",
            source.cpu_query.as_deref().unwrap_or(queries::CPU),
            source.replicas_query
        );
    }
    let excerpts = read_manifests(&study.policy)?;
    let end = source.end.unwrap_or_else(now) / STEP * STEP;
    // A wrong address or password is one error, not one for each autoscaler.
    client
        .range("vector(1)", &(end..=end), STEP)
        .map_err(Failure::Options)?;
    if let Some(directory) = &source.save {
        fs::create_dir_all(directory)
            .map_err(|error| Failure::Unwritable(directory.clone(), error))?;
    }
    let times = end - i64::from(source.days) * 86_400 + STEP..=end;
    let survey = Survey {
        study,
        source,
        client,
        times,
    };
    let overview = Overview::new(survey.judge_all(&excerpts), source.save.as_deref());
    if study.json {
        println!(
            "{}",
            serde_json::to_string(&overview).expect("plain data has a JSON form")
        );
    } else {
        print!("{overview}");
    }
    Ok(ExitCode::from(if overview.has_findings() { 0 } else { 2 }))
}

fn read_manifests(files: &[String]) -> Result<Vec<Excerpt>, Failure> {
    let (origin, text) = if !files.is_empty() {
        let texts: Result<Vec<_>, _> = files
            .iter()
            .map(|file| input::text(Path::new(file), input::Limit::NAMESPACE))
            .collect();
        (files.join(", "), texts?.join("\n---\n"))
    } else if io::stdin().is_terminal() {
        let message = "pipe `kubectl get deploy,sts,hpa -o yaml` into this command, or name a file with --policy";
        return Err(Failure::Options(message.to_owned()));
    } else {
        (
            "standard input".to_owned(),
            input::standard_input(input::Limit::NAMESPACE)?,
        )
    };
    quorate_manifests::excerpts(&text).map_err(|error| Failure::Manifest(origin.into(), error))
}

impl Survey<'_> {
    fn judge_all(&self, excerpts: &[Excerpt]) -> Vec<Judged> {
        let next = &AtomicUsize::new(0);
        let (sender, receiver) = mpsc::channel();
        let progress = Progress::new("{bar:32} {pos}/{len} {msg}, {eta} left", "autoscalers");
        let threads = thread::available_parallelism()
            .map_or(1, usize::from)
            .min(MAX_THREADS);
        thread::scope(|scope| {
            for sender in vec![sender; threads] {
                scope.spawn(move || {
                    while let Some(excerpt) = excerpts.get(next.fetch_add(1, Ordering::Relaxed)) {
                        let mut judged = Judged::new(&excerpt.name);
                        match self.judge(excerpt, &mut judged) {
                            Ok(findings) => judged.findings = Some(findings),
                            Err(error) => {
                                judged.error =
                                    Some(error.to_string().replace(char::is_control, " "));
                            }
                        }
                        let _ = sender.send(judged);
                    }
                });
            }
            let mut all = Vec::new();
            loop {
                match receiver.recv_timeout(Duration::from_secs(1)) {
                    Ok(judged) => all.push(judged),
                    Err(mpsc::RecvTimeoutError::Timeout) => {}
                    Err(mpsc::RecvTimeoutError::Disconnected) => return all,
                }
                progress.show(all.len() as u64, excerpts.len() as u64);
            }
        })
    }

    fn judge(&self, excerpt: &Excerpt, judged: &mut Judged) -> Result<Findings, Box<dyn Error>> {
        if let Some(reason) = &excerpt.obstacle {
            return Err(reason.as_str().into());
        }
        let stem = judged.file_stem();
        let found = quorate_manifests::read(&excerpt.autoscaler, None, NodeSize::default())?;
        let mut inputs = self.study.inputs();
        let recorder = Recorder {
            client: &self.client,
            source: self.source,
            inputs: &inputs,
            autoscaler: &found,
            times: self.times.clone(),
            notes: &mut judged.notes,
        };
        let mut pods = excerpt.template.clone();
        let csv = recorder.record(&mut pods)?;
        let workload = pods.to_yaml(&found.identity);
        let text = format!("{}{workload}", excerpt.autoscaler);
        // A Knative service contains its pod template, whose `env` may hold secrets.
        let is_savable = !excerpt.workload.is_empty() || excerpt.template.containers.is_empty();
        self.remove_proposals(&stem)?;
        self.save(&format!("{stem}.csv"), &csv)?;
        if is_savable {
            self.save(&format!("{stem}.yaml"), &text)?;
        }

        // The recording takes the way of a file, so that the saved one gives the same answer.
        let (mut file, mut choices) = (TextFile::from_text(&csv), Choices::default());
        choices.detects_unit = true;
        let opened = quorate_recordings::open(&stem, &mut file, &choices, &mut |_| {})?;
        let subject = Subject::imported(
            &excerpt.name,
            found,
            Manifest::new(format!("{stem}.yaml"), text, None),
        );
        let ticks = self.study.refinement(&opened.trace, Some(&subject.policy));
        let needed = quorate_advisor::unmeasured(&subject.policy);
        inputs.mappings.retain(|it| {
            needed.iter().any(|name| name.as_str() == it.metric)
                || quorate_advisor::reads_metric(&subject.policy, &it.metric)
        });
        judged.options = StudyArguments::repeated(std::env::args().skip(1), &inputs.mappings);
        let mut columns = (&opened, &mut file, &choices);
        let study = Study::new(&opened.trace, ticks, &mut columns, &[subject], &inputs)
            .map_err(Failure::Study)?;
        if let Some(unscored) = study.findings().unscored.first() {
            return Err(format!(
                "it scales on {}, which does not follow from CPU usage",
                unscored.metrics.join(" and ")
            )
            .into());
        }
        let mut findings = Tuning::new(&study, &opened.trace, Some(&excerpt.name))?
            .advice_only()
            .finish();
        let advice = findings
            .advice
            .as_mut()
            .expect("the tuning was asked for advice");
        for offer in [&mut advice.cheapest, &mut advice.safest]
            .into_iter()
            .chain(&mut advice.trade_off)
        {
            // The recorded workload must not be applied.
            if let Some(manifest) = offer.proposal.as_mut().and_then(|it| it.manifest.as_mut()) {
                manifest.truncate(manifest.len() - workload.len());
            }
        }
        for (kind, proposal) in advice.proposals() {
            if is_savable && let Some(manifest) = &proposal.manifest {
                self.save(&format!("{stem}.{kind}.yaml"), manifest)?;
            }
        }
        Ok(findings)
    }

    /// Deletes the proposals of an earlier run. One that is no longer advised would look like a part of this advice.
    fn remove_proposals(&self, stem: &str) -> Result<(), Failure> {
        let Some(directory) = &self.source.save else {
            return Ok(());
        };
        for kind in ["cheapest", "safest", "trade-off"] {
            let path = directory.join(format!("{stem}.{kind}.yaml"));
            if let Err(error) = fs::remove_file(&path)
                && error.kind() != io::ErrorKind::NotFound
            {
                return Err(Failure::Unwritable(path, error));
            }
        }
        Ok(())
    }

    fn save(&self, name: &str, text: &str) -> Result<(), Failure> {
        self.source.save.as_ref().map_or(Ok(()), |directory| {
            atomic::write(&directory.join(name), text)
        })
    }
}
