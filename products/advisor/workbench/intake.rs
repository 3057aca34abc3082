//! Decides what new files replace in the settings, and what they keep.
//!
//! - A file that a link names takes its place, and changes nothing else.
//! - A refused file replaces nothing, unless it comes with other files.
//! - The user's files and the samples exclude each other.
//! - A recording together with a new manifest is another service, which replaces all earlier files.
//! - Either one alone joins the other files. The values that were typed for the file before it are cleared.

use crate::protocol::Problem;
use crate::samples::{self, Sample};
use crate::settings::{Entry, Origin, Settings};
use crate::source::{FileId, Source};

/// The files of one drop, as the worker has sorted them.
#[derive(Default)]
pub struct Dropped {
    /// The recordings that can be read, perhaps after a question.
    pub recordings: Vec<FileId>,
    /// Whether a file that is no manifest was refused.
    pub has_refused_recording: bool,
    pub autoscalers: Vec<Entry>,
    /// The autoscalers of earlier files whose workload is in this drop.
    pub completed: Vec<Entry>,
    /// The files that have a workload, such as a Deployment, and no autoscaler.
    pub workloads: Vec<FileId>,
    /// The files that the settings named, but that this browser lacked before the drop.
    pub awaited: Vec<FileId>,
    pub refusals: Vec<Problem>,
}

impl Settings {
    /// Applies a drop, and returns what the user has to know about it.
    pub fn take(&mut self, dropped: &Dropped) -> Vec<Problem> {
        let mut intake = Intake {
            settings: self,
            dropped,
            notices: dropped.refusals.clone(),
        };
        intake.take_recordings();
        intake.take_autoscalers();
        intake.take_workloads();
        intake.notices
    }

    pub fn open_sample(&mut self, sample: Sample) {
        if self.recording == Source::Sample(sample) && !self.has_own_manifest() {
            return;
        }
        if !self.recording.is_sample() || self.has_own_manifest() {
            self.remove_imported(|_| false);
            self.spare_workloads.clear();
        }
        self.recording = Source::Sample(sample);
        self.clear_service();
    }

    pub fn open_sample_manifest(&mut self, entry: Entry) {
        self.open_sample(match self.recording {
            Source::Sample(sample) => sample,
            _ => Sample::FlashSale,
        });
        let known = self
            .policies
            .iter_mut()
            .find(|known| known.is_same_autoscaler(&entry));
        let name = match known {
            Some(known) => {
                known.is_enabled = true;
                known.name.clone()
            }
            None => self.add(entry),
        };
        self.set_own(&name);
    }

    /// Reads the same files in another way, or a file that was refused.
    pub fn reread(&mut self, source: Source) {
        if !source.files().eq(self.recording.files()) {
            self.take(&Dropped {
                recordings: source.files().cloned().collect(),
                ..Dropped::default()
            });
        }
        let has_same_load = self.recording.has_load_of(&source);
        self.recording = source;
        if !has_same_load {
            self.clear_service();
        }
    }

    fn has_own_manifest(&self) -> bool {
        self.policies.iter().any(samples::is_foreign)
    }

    /// Removes the policies that came from files, and those that were derived from any policy.
    fn remove_imported(&mut self, keeps: impl Fn(&Entry) -> bool) {
        self.policies
            .retain(|entry| entry.origin == Origin::BuiltIn || keeps(entry));
        // Otherwise a page whose only enabled policy was a file would have nothing to replay.
        if self.enabled().next().is_none() {
            for entry in &mut self.policies {
                entry.is_enabled = entry.name == "HPA";
            }
        }
        self.repair();
    }
}

struct Intake<'a> {
    settings: &'a mut Settings,
    dropped: &'a Dropped,
    notices: Vec<Problem>,
}

impl Intake<'_> {
    fn take_recordings(&mut self) {
        let dropped = self.dropped;
        let has_manifest = !dropped.autoscalers.is_empty();
        let was_sample = self.settings.recording.is_sample();
        let replaces = if dropped.recordings.is_empty() {
            // The new autoscaler must not get advice from traffic that was not meant for it.
            let lacks_own = dropped.has_refused_recording && !self.awaits_recording();
            has_manifest && (was_sample || lacks_own)
        } else {
            self.is_another_service() || !self.fill_in_recordings()
        };
        if !replaces {
            return;
        }
        let source = Source::of(dropped.recordings.clone());
        let earlier = std::mem::replace(&mut self.settings.recording, source);
        if has_manifest || was_sample {
            self.settings.remove_imported(|entry| {
                let is_dropped = |new: &Entry| new.is_same_autoscaler(entry);
                // A released link can have the user's manifest beside a sample.
                samples::is_foreign(entry) && !has_manifest
                    || dropped.awaits(entry) && dropped.autoscalers.iter().any(is_dropped)
            });
        }
        if earlier != Source::Missing || has_manifest {
            self.settings.clear_service();
        }
        if let Some(awaited) = earlier.files().find(|file| dropped.awaited.contains(file)) {
            self.notices.push(Problem::notice(
                format!("The link was made with {}, which you did not drop.", awaited.name),
                "The figures are for your recording, without the values that the sender entered for the service.",
            ));
        }
    }

    /// Whether the drop has a new autoscaler, and is no answer to a link's request for its files.
    fn is_another_service(&self) -> bool {
        let is_known = |new: &Entry| {
            let mut entries = self.settings.policies.iter();
            entries.any(|known| known.is_same_autoscaler(new))
        };
        self.dropped.awaited.is_empty() && !self.dropped.autoscalers.iter().all(is_known)
    }

    fn awaits_recording(&self) -> bool {
        let mut files = self.settings.recording.files();
        files.any(|file| self.dropped.awaited.contains(file))
    }

    /// Puts the dropped recordings in the places of those that the settings name. Returns whether each has a place.
    fn fill_in_recordings(&mut self) -> bool {
        let (Source::Files(group), dropped) = (&self.settings.recording, self.dropped) else {
            return false;
        };
        let (mut group, is_awaited) = (group.clone(), self.awaits_recording());
        // A link without a hash can name a sum of files, so any recording may be the one that it means.
        if group.parts.iter().all(|part| part.file.hash.is_none()) {
            self.settings.recording = Source::of(dropped.recordings.clone());
            return true;
        }
        if !is_awaited && dropped.recordings.len() != group.parts.len() {
            return false;
        }
        let mut differing = Vec::new();
        for file in &dropped.recordings {
            let parts = || group.parts.iter().map(|part| &part.file);
            let same = parts().position(|known| known.has_contents_of(file));
            let namesake = parts()
                .position(|known| known.name == file.name && dropped.awaited.contains(known));
            let Some(index) = same.or(namesake) else {
                return false;
            };
            differing.extend(same.is_none().then_some(file));
            group.parts[index].file = file.clone();
        }
        self.settings.recording = Source::Files(group);
        for file in differing {
            self.report_difference(file);
        }
        true
    }

    fn take_autoscalers(&mut self) {
        let dropped = self.dropped;
        let mut own = None;
        for new in &dropped.autoscalers {
            let name = if let Some(index) = self.place_of(new) {
                let is_awaited = dropped.awaits(&self.settings.policies[index]);
                self.update(index, new);
                if is_awaited {
                    continue;
                }
                self.settings.policies[index].is_enabled = true;
                self.settings.policies[index].name.clone()
            } else if dropped.awaits(new) {
                // The sender has removed this autoscaler of the file from the list.
                continue;
            } else {
                self.settings.add(new.clone())
            };
            own.get_or_insert(name);
        }
        if let Some(name) = own {
            self.settings.set_own(&name);
        }
        for new in &dropped.completed {
            if let Some(index) = self.place_of(new) {
                self.update(index, new);
            }
        }
    }

    /// The index of the same autoscaler, or else of the version of it that a link names.
    fn place_of(&self, new: &Entry) -> Option<usize> {
        let entries = || self.settings.policies.iter();
        let is_version = |known: &Entry| {
            // The first links have no titles.
            let is_namesake =
                known.stem == new.stem && (known.title.is_none() || known.title == new.title);
            is_namesake && self.dropped.awaits(known) && !self.dropped.has_file_of(known)
        };
        entries()
            .position(|known| known.is_same_autoscaler(new))
            .or_else(|| {
                entries().position(|known| is_version(known) && known.original == new.original)
            })
            .or_else(|| entries().position(is_version))
    }

    /// Gives an entry the files of `new`. Its edits stay unless the files have another policy.
    fn update(&mut self, index: usize, new: &Entry) {
        let known = self.settings.policies[index].clone();
        let has_same_file = known.is_same_autoscaler(new);
        let has_other_workload = new.workload.as_ref().is_some_and(|workload| {
            (known.workload.as_ref()).is_none_or(|known| !known.has_contents_of(workload))
        });
        let mut entry = Entry {
            name: known.name.clone(),
            is_enabled: known.is_enabled,
            ..new.clone()
        };
        if has_same_file && !has_other_workload {
            // The link has all that the workload's file says, so that file need not be dropped.
            entry = Entry {
                file: entry.file,
                origin: entry.origin,
                description: entry.description,
                ..known.clone()
            };
        } else if entry.original == known.original {
            entry.policy = known.policy.clone();
        }
        let has_hash = known.file.as_ref().is_some_and(|file| file.hash.is_some());
        if !has_same_file && (has_hash || entry.original != known.original) {
            new.file
                .iter()
                .for_each(|file| self.report_difference(file));
        }
        if has_other_workload {
            if (known.workload.as_ref()).is_some_and(|file| self.dropped.awaited.contains(file)) {
                new.workload
                    .iter()
                    .for_each(|file| self.report_difference(file));
            } else if known.name == self.settings.own {
                self.settings.clear_cpu();
            }
        }
        self.settings.policies[index] = entry;
    }

    /// Keeps the workloads that no autoscaler uses, for one that is dropped later.
    fn take_workloads(&mut self) {
        let policies = &self.settings.policies;
        let is_spare = |file: &FileId| {
            let mut used = policies.iter().filter_map(|entry| entry.workload.as_ref());
            !used.any(|used| used.has_contents_of(file))
        };
        let spare = &mut self.settings.spare_workloads;
        spare.retain(|file| {
            self.dropped.autoscalers.is_empty() && !self.dropped.workloads.contains(file)
        });
        for file in self.dropped.workloads.iter().filter(|file| is_spare(file)) {
            spare.push(file.clone());
            self.notices.push(Problem::notice(
                format!("{} is not used yet.", file.name),
                "No autoscaler here needs its workload. Drop the one whose `scaleTargetRef` names it.",
            ));
        }
    }

    fn report_difference(&mut self, file: &FileId) {
        let title = format!(
            "{} differs from the file that the link was made with.",
            file.name
        );
        if self.notices.iter().all(|notice| notice.title != title) {
            let detail = "The figures are for your file, so they can differ from the sender's.";
            self.notices.push(Problem::notice(title, detail));
        }
    }
}

impl Dropped {
    fn awaits(&self, entry: &Entry) -> bool {
        let mut awaited = self.awaited.iter();
        (entry.file.as_ref())
            .is_some_and(|file| awaited.any(|other| other == file || other.has_contents_of(file)))
    }

    fn has_file_of(&self, entry: &Entry) -> bool {
        self.autoscalers
            .iter()
            .any(|new| new.is_same_autoscaler(entry))
    }
}
