//! Explains a [`QuorateRecord`] as human-readable text.
//!
//! Each `*_step` function returns a `(detail, value)` pair: the description of one [`Step`] and its short result. The
//! record holds work in micro-nodes (millionths of what one node can do in an evaluation interval), and the text shows
//! it in nodes.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::{QuorateRecord, QuorateRule, Season, Sight};
use crate::fixed::{Decimal, Milli};
use crate::text::{Nodes, Span, impl_display};
use crate::{Step, StepName};

impl QuorateRecord {
    /// Returns the evaluation as human-readable steps: demand, forecast, seasonal forecast (if enabled), headroom,
    /// extra capacity, needed size and scale-in delay.
    pub fn steps(&self) -> Vec<Step> {
        let mut steps = Vec::with_capacity(7);
        let mut push = |name, (detail, value): (String, String)| {
            steps.push(Step {
                name,
                detail,
                value,
                binding: name == self.rule.step(),
            });
        };
        push(StepName::Demand, self.demand_step());
        // `sight` says whether all, some or none of the ready nodes reported their load. If none did, the later steps
        // were not computed.
        if self.sight != Sight::Nothing {
            push(StepName::Forecast, self.forecast_step());
            if let Some(season) = self.season {
                push(StepName::Season, season_step(season));
            }
            push(StepName::Headroom, self.headroom_step());
            // All strategies share `StepName`, so the last three steps have generic names. Here, `Mode` is the extra
            // capacity, `Winner` is the needed size, and `Stabilized` is the scale-in delay.
            push(StepName::Mode, self.panic_and_backlog_step());
            push(StepName::Winner, self.need_step());
            push(StepName::Stabilized, self.hold_step());
        }
        steps
    }

    /// Returns a short description of the measurements behind the proposed size.
    pub fn evidence(&self) -> String {
        if self.sight == Sight::Nothing {
            return String::from("no ready node reports its load");
        }
        let recent_peak = match self.held.filter(|held| held.nodes > self.need) {
            Some(held) => format!(
                "; {} were needed {} ago",
                Nodes(u64::from(held.nodes)),
                Span(self.at.since(held.at))
            ),
            None => String::new(),
        };
        let served = self.served_milli.saturating_mul(1_000);
        // Without a queue length, demand exceeds the served work only if it was estimated for a saturated fleet.
        let demand = if self.queue_milli.is_none() && self.demand > served {
            "the nodes are full, so demand is estimated at 1.5 times their work. That is"
        } else {
            "demand is"
        };
        format!(
            "{demand} {} nodes, or {} with forecast and headroom, which needs {} at {}% \
             utilization{recent_peak}",
            in_nodes(self.demand),
            in_nodes(self.work),
            Nodes(u64::from(self.need)),
            percent(self.slo_utilization),
        )
    }

    fn demand_step(&self) -> (String, String) {
        let served = in_nodes(self.served_milli.saturating_mul(1_000));
        let detail = match (self.sight, self.queue_milli) {
            (Sight::Nothing, _) => {
                return (
                    String::from("no ready node reports its load: no change"),
                    String::from("unknown"),
                );
            }
            (_, Some(_)) => {
                let growth = self
                    .demand
                    .saturating_sub(self.served_milli.saturating_mul(1_000));
                format!(
                    "{served} nodes of work served, queue growth {:+}",
                    in_nodes(growth)
                )
            }
            (_, None) => format!("{served} nodes of work served, queue unknown"),
        };
        let detail = match self.sight {
            Sight::Partial => format!("{detail}; some ready nodes did not report"),
            _ => detail,
        };
        (detail, in_nodes(self.demand).to_string())
    }

    fn forecast_step(&self) -> (String, String) {
        let forecast = &self.forecast;
        let accuracy = match forecast.expected {
            Some(expected) => format!(
                "forecast {}, actual {}; ",
                in_nodes(expected),
                in_nodes(self.demand)
            ),
            None => String::new(),
        };
        let detail = format!(
            "{accuracy}typical error {}; level {}, trend {:+} per minute, looking {} ahead",
            in_nodes(forecast.usual_error),
            in_nodes(forecast.level),
            in_nodes(forecast.trend),
            Span(forecast.horizon),
        );
        (detail, in_nodes(forecast.demand).to_string())
    }

    fn headroom_step(&self) -> (String, String) {
        let (base, error) = (in_nodes(self.base_headroom), in_nodes(self.error_headroom));
        let detail = if self.base_headroom >= self.error_headroom {
            format!("the base headroom of {base} covers the {error} needed for forecast error")
        } else {
            format!("forecast error needs {error}, more than the base headroom of {base}")
        };
        let larger = self.base_headroom.max(self.error_headroom);
        (detail, format!("{:+}", in_nodes(larger)))
    }

    /// Describes the extra capacity that is added after a missed service level (`panic`) and for queued work
    /// (`backlog`).
    fn panic_and_backlog_step(&self) -> (String, String) {
        let panic = if self.panic_left.0 == 0 {
            String::from("the service level is met")
        } else {
            let left = Span(self.panic_left);
            format!(
                "the service level was missed: {:+} for another {left}",
                in_nodes(self.panic)
            )
        };
        let detail = if self.backlog == 0 {
            panic
        } else {
            format!("{panic}; {:+} to drain the queue", in_nodes(self.backlog))
        };
        (
            detail,
            format!("{:+}", in_nodes(self.panic.saturating_add(self.backlog))),
        )
    }

    fn need_step(&self) -> (String, String) {
        let detail = format!(
            "{} nodes of work at {}% utilization",
            in_nodes(self.work),
            percent(self.slo_utilization)
        );
        (detail, self.need.to_string())
    }

    /// Describes the scale-in delay step. A scale-in does not go below either of these sizes:
    ///
    /// - `held`: the most nodes that were needed during the scale-in delay. `hold` is the length of that delay.
    /// - `roomy`: the nodes needed for the current work plus the scale-in margin.
    fn hold_step(&self) -> (String, String) {
        let window = Span(self.hold);
        // Each premature scale-in adds 1,000 to the penalty, so the penalty is shown divided by 1,000.
        let extension = match self.penalty {
            0 => String::new(),
            penalty => format!(
                " (extended by {} premature scale-ins)",
                Decimal::new(penalty, 3, 1)
            ),
        };
        let largest = match self.held.filter(|held| held.nodes > self.need) {
            Some(held) => format!(
                "{} were needed {} ago",
                Nodes(u64::from(held.nodes)),
                Span(self.at.since(held.at))
            ),
            None => String::from("no recent need was larger"),
        };
        let detail = format!(
            "scale-in looks back {window}{extension}: {largest}; {} needed with the scale-in \
             margin",
            self.roomy
        );
        (detail, self.nodes.to_string())
    }
}

/// Describes the forecast from yesterday's load at the same time of day, and whether that forecast is used.
fn season_step(season: Season) -> (String, String) {
    let (seasonal, is_trusted) = match season {
        Season::Unknown => {
            return (
                String::from("no data for this time yesterday"),
                String::from("unknown"),
            );
        }
        Season::Distrusted(seasonal) => (seasonal, false),
        Season::Trusted(seasonal) => (seasonal, true),
    };
    let accuracy = match seasonal.error {
        Some(error) => format!("{}% error over the last 4 h", percent(error)),
        None => String::from("less than 4 h of accuracy data"),
    };
    let verdict = if is_trusted {
        ""
    } else {
        ", so it is not used"
    };
    let detail = format!(
        "this time yesterday peaked at {}, and today runs at {}% of yesterday; \
         {accuracy}{verdict}",
        in_nodes(seasonal.yesterday),
        percent(seasonal.ratio),
    );
    (detail, in_nodes(seasonal.demand).to_string())
}

impl QuorateRule {
    /// Returns the step of the explanation to which this rule belongs.
    const fn step(self) -> StepName {
        match self {
            Self::NoData | Self::MissingData | Self::Demand => StepName::Demand,
            Self::BaseHeadroom | Self::ErrorHeadroom => StepName::Headroom,
            Self::Season => StepName::Season,
            Self::Panic | Self::Backlog => StepName::Mode,
            Self::OneNode => StepName::Winner,
            Self::Hold | Self::Hysteresis => StepName::Stabilized,
        }
    }
}

impl_display!(QuorateRule {
    NoData => "the lack of metrics",
    MissingData => "missing data",
    Demand => "the current demand",
    BaseHeadroom => "the forecast plus base headroom",
    ErrorHeadroom => "the forecast plus headroom for its error",
    Season => "yesterday's load at this time",
    Panic => "a missed service level",
    Backlog => "the backlog",
    OneNode => "the minimum of one node",
    Hold => "the scale-in delay",
    Hysteresis => "the scale-in margin",
});

/// Formats micro-nodes as nodes with two decimals: `7.41`.
fn in_nodes(micro: i64) -> Decimal {
    Decimal::new(micro, 6, 2)
}

/// Formats a per-mille value as a percentage: `80`, `12.5`.
fn percent(permille: u32) -> Milli {
    Milli(i64::from(permille) * 100)
}
