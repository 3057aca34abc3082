//! The value that determines what the engine shows, and its text in a link or a saved file.
//!
//! A link is the encoded scenario, followed by parameters of the form `&name=value`. Released links must keep opening,
//! so a parameter never changes its meaning, and one that is unknown or invalid is ignored.

use std::fmt::{self, Display};

use quorate_base::Micros;
use quorate_sim::{parse_seconds, wire_struct};

use super::scaling::{Setting, Tuning};
use crate::shared::speed::Speed;

/// The parts of a link that the engine needs to open its run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Link {
    /// The scenario, as [`Run::address`](super::Run::address) writes it.
    pub scenario: String,
    /// The moment and the view.
    pub bookmark: Bookmark,
    /// The playback speed.
    pub speed: Option<Speed>,
    /// The name of the bug to inject. Its parameter is `&rule=`, because a bug is named after the rule that it breaks.
    pub bug: Option<String>,
    /// The run's recorded load, as [`Run::linked_load`](super::Run::linked_load) writes it.
    pub load: Option<String>,
    /// The `&do=` of a link from a release up to 0.7.0.
    pub old_actions: Option<String>,
    /// Whether the link has a caption, which makes its moment the one that "Start over" returns to.
    pub has_caption: bool,
}

/// The part of a link that changes while the visitor looks at a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Bookmark {
    /// The time at which to pause. With `None`, the run plays from its beginning.
    pub at: Option<Micros>,
    /// The time of the scaling decision that the visitor chose.
    pub decision: Option<Micros>,
    /// Everything else.
    pub view: View,
}

/// The choices of the visitor that the scenario and the time do not imply. It is displayed as a link's parameters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct View {
    /// The number of events at the link's time that have not happened yet.
    pub events_left: u32,
    /// Whether the visitor has put the story aside.
    pub is_exploring: bool,
    /// Whether the visitor has acted after pressing Pause. Its parameter is `&waiting=`.
    pub has_acted_while_paused: bool,
    /// The number of the ballot that the visitor chose.
    pub ballot: Option<u64>,
    /// The end of the period that Measure has measured, at which the run pauses. Its parameter is `&stop=`.
    pub measured_until: Option<Micros>,
    /// The settings with which the run is compared.
    pub before: Option<Tuning>,
    /// The positions of the visitor's own actions in the scenario, unless the scenario's name implies them.
    pub own_actions: Option<Vec<usize>>,
    /// An encoded scenario for each scaling policy that is not selected and has settings of its own.
    pub policies: Vec<String>,
    /// The other branch.
    pub other: Option<Branch>,
    /// The encoded exercise that the run began as, once the two differ.
    pub exercise: Option<String>,
}

/// The branch that is not shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Branch {
    /// The time at which the branches diverge.
    pub from: Micros,
    /// The time up to which this branch has been simulated.
    pub to: Micros,
    /// Its encoded scenario.
    pub scenario: String,
}

/// The name and the value of each parameter of a link.
pub fn parameters(fragment: &str) -> impl Iterator<Item = (&str, &str)> {
    fragment.split('&').filter_map(|part| part.split_once('='))
}

impl Link {
    /// Reads a URL fragment.
    pub fn parse(fragment: &str) -> Self {
        let mut link = Self {
            scenario: fragment.split('&').next().unwrap_or_default().to_owned(),
            ..Self::default()
        };
        for (name, value) in parameters(fragment) {
            match name {
                "t" => link.bookmark.at = parse_seconds(value),
                "decision" => link.bookmark.decision = value.parse().ok().map(Micros),
                "speed" => link.speed = value.parse().ok().map(Speed::at),
                "rule" => link.bug = Some(value.to_owned()),
                "load" => link.load = Some(value.to_owned()),
                "do" => link.old_actions = Some(value.to_owned()),
                "say" => link.has_caption = true,
                _ => link.bookmark.view.read(name, value),
            }
        }
        link
    }
}

impl View {
    fn read(&mut self, name: &str, value: &str) {
        match name {
            // Opening the link steps back once for each event that is left, so `u16` bounds that work.
            "left" => self.events_left = value.parse::<u16>().map_or(0, u32::from),
            "explore" => self.is_exploring = value == "1",
            "waiting" => self.has_acted_while_paused = value == "1",
            "ballot" => self.ballot = value.parse().ok(),
            "stop" => self.measured_until = value.parse().ok().map(Micros),
            "before" => self.before = parse_tuning(value),
            "own" => {
                let positions = value.split_terminator('.').map(|index| index.parse().ok());
                self.own_actions = positions.collect();
            }
            "policy" => self.policies.push(value.to_owned()),
            "exercise" => self.exercise = Some(value.to_owned()),
            "other" => self.other = parse_branch(value),
            _ => {}
        }
    }
}

impl Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.events_left > 0 {
            write!(f, "&left={}", self.events_left)?;
        }
        if self.is_exploring {
            f.write_str("&explore=1")?;
        }
        if self.has_acted_while_paused {
            f.write_str("&waiting=1")?;
        }
        if let Some(number) = self.ballot {
            write!(f, "&ballot={number}")?;
        }
        if let Some(Micros(at)) = self.measured_until {
            write!(f, "&stop={at}")?;
        }
        if let Some(Tuning { setting, startup }) = self.before {
            write!(f, "&before={}", startup.0)?;
            match setting {
                Some(Setting::Cooldown(length)) => write!(f, ".cooldown.{}", length.0)?,
                Some(Setting::Target(percent)) => write!(f, ".target.{percent}")?,
                None => {}
            }
        }
        if let Some(positions) = &self.own_actions {
            let positions: Vec<_> = positions.iter().map(ToString::to_string).collect();
            write!(f, "&own={}", positions.join("."))?;
        }
        if let Some(exercise) = &self.exercise {
            write!(f, "&exercise={exercise}")?;
        }
        for policy in &self.policies {
            write!(f, "&policy={policy}")?;
        }
        if let Some(Branch { from, to, scenario }) = &self.other {
            write!(f, "&other={}.{}.{scenario}", from.0, to.0)?;
        }
        Ok(())
    }
}

/// Writes a time as decimal seconds without trailing zeros, such as `12.384`.
pub fn seconds(Micros(at): Micros) -> String {
    let exact = format!("{}.{:06}", at / 1_000_000, at % 1_000_000);
    exact.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// Parses the time to boot a node and the policy's setting, such as `20000000.target.70`.
fn parse_tuning(text: &str) -> Option<Tuning> {
    let (startup, setting) = text.split_once('.').unwrap_or((text, ""));
    let setting = match setting.split_once('.') {
        Some(("cooldown", length)) => Some(Setting::Cooldown(Micros(length.parse().ok()?))),
        Some(("target", percent)) => Some(Setting::Target(percent.parse().ok()?)),
        Some(_) => return None,
        None => None,
    };
    let startup = Micros(startup.parse().ok()?);
    Some(Tuning { setting, startup })
}

fn parse_branch(text: &str) -> Option<Branch> {
    let mut parts = text.splitn(3, '.');
    Some(Branch {
        from: Micros(parts.next()?.parse().ok()?),
        to: Micros(parts.next()?.parse().ok()?),
        scenario: parts.next()?.to_owned(),
    })
}

wire_struct!(Link {
    scenario,
    bookmark,
    speed,
    bug,
    load,
    old_actions,
    has_caption
});
wire_struct!(Bookmark { at, decision, view });
wire_struct!(View {
    events_left,
    is_exploring,
    has_acted_while_paused,
    ballot,
    measured_until,
    before,
    own_actions,
    policies,
    other,
    exercise
});
wire_struct!(Branch { from, to, scenario });

#[cfg(test)]
mod tests {
    use super::*;

    /// Links hold this text, so it must stay readable.
    #[test]
    fn every_parameter_of_a_view_is_read_and_written_again() {
        for text in [
            "&left=2&explore=1&waiting=1&ballot=7&before=20000000.cooldown.60000000&own=1.4&policy=v1.a&policy=v1.b\
             &other=5.9.v1.c",
            "&before=5000000.target.70&own=&exercise=v1.d",
            "&stop=21300000&before=5000000",
        ] {
            assert_eq!(Link::parse(text).bookmark.view.to_string(), text);
        }
        let nonsense =
            Link::parse("v1.abc&left=-1&explore=no&ballot=x&before=1.speed.2&own=1.x&other=5");
        assert_eq!(nonsense.bookmark, Bookmark::default());
    }
}
