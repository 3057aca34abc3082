//! Explains a [`QuorateRecord`] as human-readable text.
//!
//! Each `*_step` function returns a `(detail, value)` pair: the description of one [`Step`] and its short result. The
//! record holds amounts of work. The text shows each as the number of nodes that do this work within the service level,
//! so that a reader can compare it with the size of the fleet.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::observation::most_served;
use super::{Band, Pattern, QuorateRecord, QuorateRule, Sight};
use crate::fixed::{Decimal, Milli, micro, scaled};
use crate::text::{Nodes, Span, explanation_steps, impl_display};
use crate::{Step, StepName};

const NO_DATA: &str = "no ready node reports its load";

impl QuorateRecord {
    /// Returns the evaluation as human-readable steps: the demand, the forecast, the band and the resulting size.
    pub fn steps(&self) -> Vec<Step> {
        let binding = self.rule.step();
        if self.sight == Sight::Nothing {
            let step = (self.evidence(), String::from("unknown"));
            return explanation_steps(binding, [(StepName::Demand, step)]);
        }
        let steps = [
            (StepName::Demand, self.demand_step()),
            (StepName::Forecast, self.forecast_step()),
            (StepName::Band, self.band_step()),
            (StepName::Stabilized, self.size_step()),
        ];
        explanation_steps(binding, steps)
    }

    /// Returns a short description of the measurements behind the proposed size.
    pub fn evidence(&self) -> String {
        let Band { lower, upper, .. } = self.band;
        let load = match self.rule {
            QuorateRule::NoData => String::from(NO_DATA),
            QuorateRule::LostMetric if self.sight == Sight::Nothing => {
                String::from("the queued work is missing, but was known a moment ago")
            }
            QuorateRule::LostMetric => String::from(
                "`served` or `backlog` was reported within the last day, and is missing now",
            ),
            _ if self.current == 0 && self.queue_milli.is_none() && self.demand == 0 => {
                String::from("without `backlog`, an empty fleet could not notice new work")
            }
            QuorateRule::Demand
            | QuorateRule::Forecast
            | QuorateRule::Ramp
            | QuorateRule::Spike
            | QuorateRule::Backlog => self.cause(),
            _ if upper == 0 => self.cause(),
            QuorateRule::Outage if self.ready < self.current => {
                format!("only {} of {} nodes are ready", self.ready, self.current)
            }
            _ if lower < upper => format!("the load calls for {lower} to {upper} nodes"),
            _ => format!("the load calls for {}", Nodes(upper.into())),
        };
        match self.uncounted_jobs_milli {
            Some(jobs) => format!(
                "{load}, apart from a queue of {}, which needs `node_throughput` or `backlog` to count",
                Milli(jobs)
            ),
            None => load,
        }
    }

    /// Describes what determined the lower edge of the band.
    fn cause(&self) -> String {
        let (forecast, horizon) = (
            self.in_nodes(self.forecast.demand),
            Span(self.forecast.horizon),
        );
        let demand = self.in_nodes(self.demand);
        let load = if self.is_estimate {
            format!("the nodes are full, so the load is estimated at {demand} nodes")
        } else {
            format!("the load needs {demand} nodes")
        };
        match self.band.cause {
            QuorateRule::Idle => String::from("there has been no work for some time"),
            QuorateRule::Forecast => format!(
                "the load should need {forecast} nodes within {horizon}, mainly by {}, and forecasts are usually off by {}",
                self.forecast.pattern,
                self.in_nodes(self.forecast.error)
            ),
            QuorateRule::Ramp => format!(
                "{load}, is rising by {} within {horizon}, and needs {} if that rise continues",
                self.in_nodes(self.band.rise),
                self.band.lower
            ),
            QuorateRule::Spike => format!(
                "{load}, but a spike that comes at regular times will soon need {}",
                self.band.lower
            ),
            QuorateRule::Backlog => format!(
                "{load}, and clearing the queue takes {} more",
                self.in_nodes(self.band.backlog)
            ),
            _ if self.demand > self.forecast.demand.saturating_add(self.forecast.error) => {
                format!("{load}, above the forecast of {forecast}")
            }
            _ => format!("{load}, or {} with headroom", self.band.lower),
        }
    }

    fn demand_step(&self) -> (String, String) {
        let most = most_served(self.ready, self.current);
        let limited = if most > 0 && self.served_milli == most {
            "; `served` was limited to twice what the fleet can do"
        } else {
            ""
        };
        let served = micro(self.served_milli);
        let unserved = self.in_nodes(self.demand.saturating_sub(served));
        let queue = match self.queue_milli {
            Some(_) if self.is_estimate => format!("queue at its limit, estimated {unserved:+}"),
            Some(_) => format!("queue growth {unserved:+}"),
            None if self.is_estimate => format!("queue unknown, estimated {unserved:+}"),
            None => String::from("queued work unknown without `backlog` or `node_throughput`"),
        };
        let missing = match self.sight {
            Sight::Partial if self.ready == 0 => "; no node is ready",
            Sight::Partial => "; some ready nodes did not report",
            _ => "",
        };
        let detail = format!(
            "the served work needs {} nodes at {}% utilization; {queue}{missing}{limited}",
            self.in_nodes(served),
            Milli(i64::from(self.slo_utilization) * 100)
        );
        (detail, self.in_nodes(self.demand).to_string())
    }

    fn forecast_step(&self) -> (String, String) {
        let forecast = &self.forecast;
        let detail = format!(
            "a peak of {} nodes within {}, mainly by {}; usually off by {} nodes",
            self.in_nodes(forecast.demand),
            Span(forecast.horizon),
            forecast.pattern,
            self.in_nodes(forecast.error)
        );
        (detail, self.in_nodes(forecast.demand).to_string())
    }

    fn band_step(&self) -> (String, String) {
        let detail = format!("the lower edge follows {}", self.band.cause);
        (
            detail,
            format!("{} to {}", self.band.lower, self.band.upper),
        )
    }

    fn size_step(&self) -> (String, String) {
        let position = if self.current < self.band.lower {
            "below"
        } else if self.current > self.band.upper {
            "above"
        } else {
            "within"
        };
        let detail = format!(
            "the fleet is {position} the band; the recent peak needs {}",
            Nodes(self.held.into())
        );
        (detail, self.nodes.to_string())
    }

    /// Formats micro-nodes of work as the nodes that they need at the service level: `14.2`.
    fn in_nodes(&self, work: i64) -> Decimal {
        let nodes = scaled(work, 1_000, self.slo_utilization.max(1).into());
        Decimal::new(nodes, 6, 1)
    }
}

impl QuorateRule {
    /// Returns the step of the explanation to which this rule belongs.
    const fn step(self) -> StepName {
        match self {
            Self::NoData
            | Self::MissingData
            | Self::Demand
            | Self::Outage
            | Self::Estimate
            | Self::Queue
            | Self::LostMetric => StepName::Demand,
            Self::Forecast | Self::Spike => StepName::Forecast,
            Self::Ramp | Self::Backlog | Self::Band | Self::Spare | Self::Idle => StepName::Band,
            Self::Hold | Self::TooEarly | Self::Wait => StepName::Stabilized,
        }
    }
}

impl_display!(QuorateRule {
    NoData => "the lack of metrics",
    MissingData => "missing data",
    Demand => "the present demand",
    Forecast => "the forecast",
    Ramp => "the rising load",
    Spike => "a regular spike",
    Backlog => "the backlog",
    Band => "the band",
    Hold => "a recent peak",
    TooEarly => "the short history",
    Wait => "the wait before a scale-in",
    Spare => "the upper edge of the band",
    Idle => "the lack of work",
    Outage => "an outage",
    Estimate => "the estimated demand",
    Queue => "the queue",
    LostMetric => "a lost metric",
});

impl_display!(Pattern {
    Recent => "its recent level",
    Daily => "the daily pattern",
    Weekly => "the weekly pattern",
});
