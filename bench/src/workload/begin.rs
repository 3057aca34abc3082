//! A replica that has nothing yet is given a whole state, and all of it is read.
//!
//! Some libraries put the work off until the elements are read, so reading is a part of it.

use crate::elements::additions;
use crate::figure::{Figures, Sheet, Unit};
use crate::sample::{Samples, timed_on_processor};
use crate::subject::{SHALLOW, Subject, Visitor};

use super::{Plan, progress};

/// Brings a set of so many elements to an empty replica with every subject.
pub fn run(plan: &Plan, elements: usize, figures: &mut Figures) {
    let bar = progress("begin", plan.subjects.len());
    for &subject in &plan.subjects {
        bar.set_message(subject.title());
        subject.accept(&mut Begin {
            elements,
            plan,
            figures,
        });
        bar.inc(1);
    }
    bar.finish_and_clear();
}

struct Begin<'a> {
    elements: usize,
    plan: &'a Plan,
    figures: &'a mut Figures,
}

impl Begin<'_> {
    /// Measures one encoding of the sender's state, and returns the sheet of its figures.
    fn transfer<S: Subject>(
        &mut self,
        subject: &'static str,
        sender: &mut S,
        encoding: fn(&mut S) -> Vec<u8>,
    ) -> Sheet<'_> {
        let expected = sender.elements();
        let (mut encode, mut read) = (Samples::default(), Samples::default());
        let mut bytes = 0;
        self.plan.effort.repeat(|| {
            let message = timed_on_processor(&mut encode, || encoding(sender));
            let (begun, elements) = timed_on_processor(&mut read, || {
                let begun = S::begun(2, &message);
                let elements = begun.elements();
                (begun, elements)
            });
            assert!(elements == expected, "{subject} lost elements");
            drop(begun);
            bytes = message.len();
        });
        let mut sheet = Sheet {
            figures: self.figures,
            workload: "begin",
            case: format!("with {} elements", self.elements),
            subject,
        };
        sheet.put("time to encode", Unit::Nanoseconds, &encode);
        sheet.put("time to decode and read all", Unit::Nanoseconds, &read);
        sheet.put("message", Unit::Bytes, &Samples::exactly(bytes));
        sheet
    }
}

impl Visitor for Begin<'_> {
    fn visit<S: Subject>(&mut self) {
        let mut sender = S::new(1);
        additions(0..self.elements, |batch| sender.operate(batch));
        let effort = self.plan.effort;
        let mut sheet = self.transfer(S::NAME, &mut sender, S::first_message);
        if let Some(compact) = sender.compact_message() {
            let loaded = S::begun(2, &compact).elements();
            assert!(loaded == sender.elements(), "{} lost elements", S::NAME);
            let mut encode = Samples::default();
            effort.repeat(|| {
                timed_on_processor(&mut encode, || sender.compact_message());
            });
            sheet.put("time to encode for a disk", Unit::Nanoseconds, &encode);
            let size = Samples::exactly(compact.len());
            sheet.put("state for a disk", Unit::Bytes, &size);
        }
        if sender.shallow_snapshot().is_some() {
            let encoding = |sender: &mut S| sender.shallow_snapshot().unwrap_or_default();
            self.transfer(SHALLOW, &mut sender, encoding);
        }
    }
}
