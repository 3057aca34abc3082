//! Breakpoints: the events and the time at which a run pauses by itself.

use quorate_base::Micros;
use quorate_sim::{Lab, MarkKind, Progress};

/// The conditions that pause a playing run. A seek ignores them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Breakpoints {
    /// The run pauses right after each event that leaves a mark of one of these kinds.
    pub(crate) marks: Vec<MarkKind>,
    /// The run pauses when it reaches this time.
    pub(crate) time: Option<Micros>,
    /// The end of the period that Measure has measured. The run pauses there too.
    pub(crate) measured_until: Option<Micros>,
    /// Whether the run continues after an invariant violation.
    pub(crate) skips_violations: bool,
    /// The run pauses once, right after the next merge of this kind.
    pub(crate) merge: Option<MergeBreakpoint>,
}

/// The merge at which a run pauses once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MergeBreakpoint {
    /// Any merge that concerns the set.
    Any,
    /// A merge that decides between an add and a concurrent removal.
    Conflict,
}

impl Breakpoints {
    /// Does what [`Lab::advance`] does, but returns `None` if it stops at a breakpoint.
    pub(crate) fn advance(&self, lab: &mut Lab, until: Micros, events: u64) -> Option<Progress> {
        let times = self.time.into_iter().chain(self.measured_until);
        let pause_at = times
            .filter(|time| lab.now() < *time && *time <= until)
            .min();
        let until = pause_at.unwrap_or(until);
        let progress = if self.marks.is_empty() && self.merge.is_none() {
            lab.advance(until, events)
        } else {
            self.advance_to_mark(lab, until, events)?
        };
        if progress == Progress::Violated && self.skips_violations {
            return self.advance(lab, until, events);
        }
        // The event budget ran out exactly at the breakpoint's time. The next call would treat the breakpoint as
        // passed, so process the remaining events of this instant now.
        let progress = if progress == Progress::Paused && pause_at == Some(lab.now()) {
            lab.advance(until, u64::MAX)
        } else {
            progress
        };
        if pause_at.is_some() && progress == Progress::Reached {
            return None;
        }
        Some(progress)
    }

    /// Advances one event at a time. Returns `None` right after an event that hits a breakpoint.
    fn advance_to_mark(&self, lab: &mut Lab, until: Micros, events: u64) -> Option<Progress> {
        for _ in 0..events {
            let before = lab.events();
            // No time may pass after the event, because the run may pause right at it.
            let next = lab.world().next_time().filter(|next| *next < until);
            let progress = match lab.advance(next.unwrap_or(until), 1) {
                // Only the time of the next event was reached, so there is more to do before `until`.
                Progress::Reached if next.is_some() => Progress::Paused,
                progress => progress,
            };
            let marks = lab.history().marks();
            let later = &marks[marks.partition_point(|mark| mark.event <= before)..];
            let mut new_marks = later.iter().take_while(|mark| mark.event <= lab.events());
            if progress != Progress::Violated && new_marks.any(|mark| self.is_hit(lab, mark.kind)) {
                return None;
            }
            if progress != Progress::Paused {
                return Some(progress);
            }
        }
        Some(Progress::Paused)
    }

    /// Whether the run pauses at a mark that its latest event has left.
    fn is_hit(&self, lab: &Lab, kind: MarkKind) -> bool {
        let merge = lab
            .world()
            .set_activity()
            .and_then(|activity| activity.merge.as_ref());
        let is_awaited_merge = match self.merge {
            Some(MergeBreakpoint::Any) => true,
            Some(MergeBreakpoint::Conflict) => {
                merge.is_some_and(|merge| merge.conflict().is_some())
            }
            None => false,
        };
        (kind == MarkKind::Merge && is_awaited_merge) || self.marks.contains(&kind)
    }
}

#[cfg(test)]
mod tests {
    use quorate_sim::Scenario;

    use super::*;

    const END: Micros = Micros::from_secs(3);

    fn lab() -> Lab {
        Lab::new(Scenario::quiet("", 3), None).unwrap()
    }

    #[test]
    fn a_run_pauses_at_the_event_of_a_mark_and_then_continues() {
        let breakpoints = Breakpoints {
            marks: vec![MarkKind::Election],
            ..Breakpoints::default()
        };
        let mut lab = lab();
        assert_eq!(breakpoints.advance(&mut lab, END, u64::MAX), None);
        let mut marks = lab.history().marks().iter();
        let election = marks.find(|mark| mark.kind == MarkKind::Election).unwrap();
        assert_eq!(election.event, lab.events());
        let progress = breakpoints.advance(&mut lab, END, u64::MAX);
        assert_eq!(progress, Some(Progress::Reached));
    }

    #[test]
    fn a_run_pauses_at_a_time_and_then_continues() {
        let time = Micros::from_millis(1_234);
        let breakpoints = Breakpoints {
            time: Some(time),
            ..Breakpoints::default()
        };
        let mut lab = lab();
        assert_eq!(breakpoints.advance(&mut lab, END, u64::MAX), None);
        assert_eq!(lab.now(), time);
        let progress = breakpoints.advance(&mut lab, END, u64::MAX);
        assert_eq!(progress, Some(Progress::Reached));
    }
}
