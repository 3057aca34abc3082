//! KEDA's `ScaledObject`: an operator that starts and stops a workload, and an HPA that sizes the running workload.
//!
//! A trigger is a metric or a cron schedule that can ask for nodes. The operator polls the triggers. It starts an idle
//! fleet when a trigger is active, and stops the fleet when no trigger has been active for the cooldown.
//!
//! While the fleet runs, an [`Hpa`](super::hpa::Hpa) scales the fleet on the triggers' metrics. A cron trigger proposes
//! a fixed size while its time window is open. A metric that keeps failing proposes the configured fallback size.
//!
//! ```
//! # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
//! use quorate::Micros;
//! use quorate::autoscale::keda::{CronTrigger, Keda, KedaSettings};
//! use quorate::autoscale::{Bounds, Guards, Observation, Policy, State, Strategy, decide};
//!
//! let mut settings = KedaSettings::default();
//! settings.metrics.clear();
//! settings.cron.push(CronTrigger::new("0 8 * * *", "0 18 * * *", 5));
//! let policy = Policy::new(Strategy::Keda(Keda::new(settings)?), Guards::within(Bounds::new(0, 20)?))?;
//!
//! let empty = Observation::new(Vec::new())?;
//! let target_at = |hour: u64| decide(&policy, &mut State::new(), &empty, Micros::from_secs(hour * 3_600)).target;
//! assert_eq!((target_at(7), target_at(9)), (0, 1));
//! # Ok::<(), Box<dyn core::error::Error>>(())
//! ```
//!
//! Sources: `pkg/scaling`, `pkg/fallback` and `pkg/scalers/cron_scaler.go` of KEDA.

mod cron;
mod evaluate;
mod record;
mod settings;
mod zone;

pub(crate) use evaluate::KedaState;
pub use record::{KedaRecord, KedaRule};
pub use settings::{CronTrigger, Fallback, FallbackBehavior, Keda, KedaError, KedaSettings, Pause};
