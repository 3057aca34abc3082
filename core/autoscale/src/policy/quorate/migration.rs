//! Reads the policies and the states that versions up to 0.7.0 have stored.

use super::scores::WHOLE;
use crate::fixed::scaled;

/// The part of an earlier state that still has a use. Both numbers are in micro-nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct EarlierForecaster {
    level: Option<i64>,
    usual_error: i64,
}

impl EarlierForecaster {
    /// Returns the forecast error in billionths of the demand. Without it, noisy load would get a narrow band after an
    /// upgrade, and the fleet would lose its headroom.
    pub(super) fn relative_error(self) -> Option<i64> {
        let level = self.level.filter(|level| *level > 0)?;
        Some(scaled(self.usual_error, WHOLE, level).min(WHOLE))
    }
}

#[cfg(feature = "serde")]
pub(crate) use self::stored::is_retired_state;

#[cfg(feature = "serde")]
mod stored {
    use alloc::string::String;
    use core::fmt;

    use serde::de::value::MapAccessDeserializer;
    use serde::de::{DeserializeSeed, IgnoredAny, IntoDeserializer, MapAccess, Visitor};
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    use super::super::QuorateSettings;

    /// The settings that no longer have a meaning. A stored policy lists all of them, so they are dropped silently.
    const RETIRED_SETTINGS: [&str; 11] = [
        "level_time_micros",
        "trend_time_micros",
        "error_time_micros",
        "hysteresis",
        "hold_limit_micros",
        "damping",
        "damping_time_micros",
        "regret_window_micros",
        "panic_headroom",
        "panic_time_micros",
        "season",
    ];

    /// Returns whether the field at `path` of a saved state is one that only an earlier version of this strategy used.
    /// Unlike a field of a later version, it need not be kept.
    pub(crate) fn is_retired_state(path: &str) -> bool {
        let field = path
            .rsplit_once("strategy.quorate.")
            .map(|(_, field)| field);
        matches!(
            field,
            Some(
                "forecaster.trend"
                    | "forecaster.outstanding"
                    | "needs"
                    | "queue"
                    | "panic_until"
                    | "penalty"
                    | "last_action"
                    | "day"
            )
        )
    }

    impl Serialize for QuorateSettings {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            Self::serialize(self, serializer)
        }
    }

    impl<'de> Deserialize<'de> for QuorateSettings {
        fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
            deserializer.deserialize_map(SettingsVisitor)
        }
    }

    struct SettingsVisitor;

    impl<'de> Visitor<'de> for SettingsVisitor {
        type Value = QuorateSettings;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("an object")
        }

        fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<Self::Value, A::Error> {
            // This is the derived function, which refuses unknown fields.
            QuorateSettings::deserialize(MapAccessDeserializer::new(CurrentFields(fields)))
        }
    }

    /// The fields of an object, without the retired settings.
    struct CurrentFields<A>(A);

    impl<'de, A: MapAccess<'de>> MapAccess<'de> for CurrentFields<A> {
        type Error = A::Error;

        fn next_key_seed<K: DeserializeSeed<'de>>(
            &mut self,
            seed: K,
        ) -> Result<Option<K::Value>, A::Error> {
            while let Some(name) = self.0.next_key::<String>()? {
                if !RETIRED_SETTINGS.contains(&name.as_str()) {
                    return seed.deserialize(name.into_deserializer()).map(Some);
                }
                self.0.next_value::<IgnoredAny>()?;
            }
            Ok(None)
        }

        fn next_value_seed<V: DeserializeSeed<'de>>(
            &mut self,
            seed: V,
        ) -> Result<V::Value, A::Error> {
            self.0.next_value_seed(seed)
        }
    }
}
