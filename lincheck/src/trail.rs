//! The orders that a search has tried, as a tree of steps.

/// The step before the first.
pub(super) const NO_STEP: u32 = u32::MAX;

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
