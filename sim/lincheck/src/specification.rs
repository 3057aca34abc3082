//! One machine that serves one client after the other: what a history is compared with.

/// A sequential model of one key, against which a concurrent history is checked.
///
/// The methods must be pure and deterministic, because the search backtracks and applies operations
/// to any state that it has seen.
pub trait Specification {
    /// The type of a client's request. Equal calls must have the same effect.
    type Call: PartialEq;
    /// The type of the response to a call.
    type Answer;
    /// The model's state for one key. Equal states must respond identically to every call.
    type State: Clone + Ord;

    /// Returns the state of a key before any operation.
    fn initial(&self) -> Self::State;

    /// Returns the state after `call`, or `None` if the model could not have responded with `answer` in `state`.
    ///
    /// If `answer` is `None`, returns the state after the call takes effect, or `None` if it cannot take effect.
    fn apply(
        &self,
        state: &Self::State,
        call: &Self::Call,
        answer: Option<&Self::Answer>,
    ) -> Option<Self::State>;

    /// Returns `true` if a call with this response never changes the state.
    ///
    /// A write of the current value does not qualify, because it would change other states.
    fn only_reads(&self, call: &Self::Call, answer: &Self::Answer) -> bool;

    /// Returns `true` if the call succeeds in every state and its result is independent of that state, like a write.
    ///
    /// Returning `false`, the default, is always correct but can slow the search.
    fn overwrites(&self, _: &Self::Call) -> bool {
        false
    }

    /// Returns `true` if the call can only extend the current value, like an append. The default is `false`.
    fn only_grows(&self, _: &Self::Call) -> bool {
        false
    }

    /// Returns `true` if append-like calls can lead from the state to one in which the call gives this response.
    ///
    /// Returning `true`, the default, is always correct but can slow the search.
    fn leads_to(&self, _: &Self::State, _: &Self::Call, _: &Self::Answer) -> bool {
        true
    }

    /// Returns `true` if every append-like call succeeds in this state and in all states that appends lead to.
    ///
    /// If so, the search need not order appends that are overwritten before any read. Returning `false`, the default,
    /// is always correct but can slow the search.
    fn can_always_grow(&self, _: &Self::State) -> bool {
        false
    }

    /// Describes an operation as a phrase that follows the client's name in a report, such as `read 4`.
    fn describe(&self, call: &Self::Call, answer: Option<&Self::Answer>) -> String;

    /// Describes a state as a phrase that follows `could only be` in a report, such as `4`.
    fn describe_state(&self, state: &Self::State) -> String;
}
