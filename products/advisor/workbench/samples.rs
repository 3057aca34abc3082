//! Synthetic recordings and a manifest, for a first visit.

use std::f64::consts::TAU;
use std::fmt::Write as _;

use quorate_advisor::study::Capacity;
use quorate_base::Random;
use quorate_base::codec::hash;
use serde::{Deserialize, Serialize};

use crate::settings::Entry;
use crate::source::FileId;

/// What a replica of the samples' service can serve. With an assumed capacity, no advice could change a minimum.
pub const CAPACITY: Option<Capacity> = Some(Capacity::RateMilli(110_000));

pub const MANIFEST: &str = "\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: shop
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: shop
  minReplicas: 20 # Raised for the last sale.
  maxReplicas: 80
  metrics:
  - type: Resource
    resource:
      name: cpu
      target:
        type: Utilization
        averageUtilization: 60
";

pub fn manifest_id() -> FileId {
    FileId::new("shop.yaml", hash(MANIFEST.as_bytes()))
}

/// Whether a policy comes from a file other than the sample manifest.
pub fn is_foreign(entry: &Entry) -> bool {
    (entry.file.as_ref()).is_some_and(|file| !file.has_contents_of(&manifest_id()))
}

/// Monday, 2 June 2025, in seconds since 1970.
const START: u32 = 1_748_822_400;

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Sample {
    FlashSale,
    WorkWeek,
}

impl Sample {
    pub const fn file(self) -> &'static str {
        match self {
            Self::FlashSale => "flash-sale.csv",
            Self::WorkWeek => "work-week.csv",
        }
    }

    /// Requests per minute, with correlated noise.
    pub fn csv(self) -> String {
        let days = if self == Self::WorkWeek { 7 } else { 1 };
        let (mut random, mut noise) = (Random::new(1), 0.0);
        let mut csv = String::from("time,requests\n");
        for minute in 0..days * 1_440 {
            noise = 0.85 * noise + (random.below(101) as f64 - 50.0) / 2_000.0;
            let count = 60.0 * self.rate(f64::from(minute) / 60.0) * (1.0 + noise);
            let _ = writeln!(csv, "{},{count:.0}", START + 60 * minute);
        }
        csv
    }

    fn rate(self, hour: f64) -> f64 {
        let daylight = (1.0 - ((hour - 3.0) / 24.0 * TAU).cos()) / 2.0;
        let surge = |peak: f64, rise: f64, fall: f64| {
            let width = if hour < peak { rise } else { fall };
            (-((hour - peak) / width).powi(2)).exp()
        };
        match self {
            Self::FlashSale => {
                300.0
                    + 900.0 * daylight
                    + 1_500.0 * surge(10.0, 0.15, 0.8)
                    + 2_900.0 * surge(19.0, 0.5, 1.3)
            }
            Self::WorkWeek => {
                let height = if hour < 123.0 { 1_300.0 } else { 500.0 };
                200.0 + height * daylight.powi(2) + 900.0 * surge(62.0, 0.2, 1.5)
            }
        }
    }
}
