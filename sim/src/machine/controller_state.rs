//! The autoscaler's state in the form in which the log carries it.
//!
//! Every node stores this state, but only the next leader needs to parse it. Parsing it on every node would take longer
//! than applying the rest of the log, so it stays JSON text until a leader takes over.

use std::sync::Arc;

use quorate_autoscale::controller::ControllerState;
use quorate_base::codec::{DecodeError, Reader};
use quorate_json as json;
use quorate_json::FieldError;

/// The state of a controller as JSON. Clones share the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SavedController(Arc<str>);

impl SavedController {
    /// Serializes the state of a controller.
    pub(crate) fn of(state: &ControllerState) -> Self {
        let text = serde_json::to_string(state).expect("plain data has a JSON form");
        Self(text.into())
    }

    /// Parses the state.
    pub(crate) fn state(&self) -> Result<ControllerState, FieldError> {
        json::read(&json::tree(&self.0)?)
    }

    /// Returns the JSON text.
    pub(crate) fn as_bytes(&self) -> &[u8] {
        self.0.as_bytes()
    }

    /// Reads the text without parsing it as JSON.
    pub(crate) fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let offset = reader.offset();
        let text = str::from_utf8(reader.bytes()?)
            .map_err(|_| Reader::bad_value(offset, "the autoscaler state as text"))?;
        Ok(Self(text.into()))
    }
}

impl Default for SavedController {
    fn default() -> Self {
        Self::of(&ControllerState::default())
    }
}

#[cfg(test)]
mod tests {
    use quorate_autoscale::controller::{Controller, ControllerSettings, Driver, InMemoryFleet};
    use quorate_autoscale::{Guards, Policy, Strategy};
    use quorate_base::Micros;
    use quorate_base::codec::put_bytes;

    use super::*;

    fn written_and_read(saved: &SavedController) -> SavedController {
        let mut bytes = Vec::new();
        put_bytes(&mut bytes, saved.as_bytes());
        SavedController::read(&mut Reader::new(&bytes)).unwrap()
    }

    #[test]
    fn what_is_remembered_is_read_again_and_nothing_else() {
        let state = ControllerState::default();
        let saved = SavedController::of(&state);
        assert_eq!(written_and_read(&saved), saved);
        assert_eq!(saved.state().unwrap(), state);
        let other = SavedController(r#"{"orders": "many"}"#.into());
        assert_eq!(written_and_read(&other), other);
        assert_eq!(other.state().unwrap_err().path, "orders");
    }

    #[test]
    fn what_a_newer_version_remembers_on_top_is_passed_over() {
        let known = SavedController(r#"{"orders": 4}"#.into());
        let newer = r#"{"orders": 4, "weather": "fine", "autoscaler": {"mood": 3}}"#;
        let newer = SavedController(newer.into());
        assert_eq!(newer.state().unwrap(), known.state().unwrap());
        assert_eq!(written_and_read(&newer), newer);
    }

    #[test]
    fn whatever_a_strategy_remembers_is_read_again() {
        for kind in Strategy::KINDS {
            let strategy = Strategy::of_kind(kind).unwrap();
            let policy = Policy::new(strategy, Guards::default()).unwrap();
            let controller = Controller::new(policy, ControllerSettings::default()).unwrap();
            let fleet = InMemoryFleet::new(3, Micros::from_secs(20), Micros::from_secs(10));
            let mut driver = Driver::new(controller, fleet.clone(), fleet.clone());
            driver.lead(Micros::ZERO, 1).unwrap();
            for turn in 1..=200 {
                fleet.set_load([2_000, 9_000, 500][turn / 20 % 3]);
                driver.turn(Micros::from_secs(15 * turn as u64)).unwrap();
                let state = driver.controller().save();
                let read = SavedController::of(state).state();
                assert_eq!(read.as_ref(), Ok(state), "{kind}, turn {turn}");
            }
        }
    }
}
