//! AWS Application Auto Scaling, which scales ECS services and other resources with step and target tracking policies.
//!
//! It has the alarms and steps of [`step_scaling`](super::step_scaling), but cooldowns replace the instance warm-up:
//!
//! - During a policy's scale-out cooldown, the nodes that the policy has added count towards its next scale-out. For
//!   example, if it has added 2 nodes and now asks for 3, only 1 more is added.
//! - During the scale-in cooldown of the policy that last removed nodes, no nodes are removed. A scale-out is still
//!   possible, and ends that cooldown.
//!
//! If several policies propose a size, the largest wins. A target tracking policy scales in only if the other target
//! tracking policies agree.
//!
//! ```
//! # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
//! use quorate::Micros;
//! use quorate::autoscale::application_scaling::{ApplicationScaling, ApplicationScalingSettings, TargetTracking};
//! use quorate::autoscale::{Guards, Policy, Signal, Strategy};
//!
//! let mut cpu = TargetTracking::new(Signal::Cpu, 600);
//! cpu.scale_out_cooldown = Micros::from_secs(60);
//! let mut settings = ApplicationScalingSettings::default();
//! settings.targets = vec![cpu];
//! let strategy = Strategy::ApplicationScaling(ApplicationScaling::new(settings)?);
//! assert_eq!(Policy::new(strategy, Guards::default())?.evaluation_interval().as_secs(), 60);
//! # Ok::<(), Box<dyn core::error::Error>>(())
//! ```
//!
//! Source: the Application Auto Scaling User Guide. AWS does not publish the algorithm of target tracking, so this
//! implementation uses the two alarms that AWS creates for an ECS service. One fires after 3 minutes above the target,
//! and the other after 15 minutes below 90% of the target.

mod evaluate;
mod record;
mod settings;

pub(crate) use evaluate::ApplicationScalingState;
pub use record::{AlarmRecord, ApplicationScalingRecord, ApplicationScalingRule};
pub use settings::{
    ApplicationScaling, ApplicationScalingError, ApplicationScalingSettings, Steps, TargetTracking,
};
