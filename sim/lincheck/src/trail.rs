//! The orders that a search has tried, as a tree of steps.

/// The step before the first.
const NO_STEP: u32 = u32::MAX;

/// The end of an order.
#[derive(Clone, Copy, Debug)]
pub(super) struct Point {
    pub(super) state: u32,
    /// The last step of the order.
    pub(super) step: u32,
    /// The missing updates before this place are covered by an overwrite, and may be skipped.
    pub(super) covered: u32,
}

impl Point {
    /// The end of the empty order.
    pub(super) fn start(state: u32) -> Self {
        Self {
            state,
            step: NO_STEP,
            covered: 0,
        }
    }
}

/// One operation put in its place.
#[derive(Clone, Copy, Debug)]
struct Step {
    before: u32,
    operation: u32,
    /// Whether it took effect just before the latest overwrite, and not here.
    is_skipped: bool,
}

/// Steps, each of which points to the one before it.
#[derive(Debug, Default)]
pub(super) struct Trail {
    steps: Vec<Step>,
}

impl Trail {
    /// Adds a step and returns its number.
    pub(super) fn push(&mut self, before: u32, operation: u32, is_skipped: bool) -> u32 {
        let step = self.len();
        self.steps.push(Step {
            before,
            operation,
            is_skipped,
        });
        step
    }

    pub(super) fn len(&self) -> u32 {
        u32::try_from(self.steps.len()).expect("a search has a budget")
    }

    pub(super) fn truncate(&mut self, length: u32) {
        self.steps.truncate(length as usize);
    }

    /// The operations up to the step `last`, in the order in which they take effect.
    pub(super) fn order(&self, last: u32, overwrites: impl Fn(u32) -> bool) -> Vec<u32> {
        let (mut order, mut skipped) = (Vec::new(), Vec::new());
        let mut at = last;
        while at != NO_STEP {
            let step = self.steps[at as usize];
            if step.is_skipped {
                skipped.push(step.operation);
            } else {
                order.push(step.operation);
                if overwrites(step.operation) {
                    order.append(&mut skipped);
                }
            }
            at = step.before;
        }
        order.reverse();
        order
    }
}
