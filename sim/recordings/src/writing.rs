//! How the cells of a table are written: its times and its decimal sign.

use csv::StringRecord;

use super::TextFile;
use super::choices::{Choices, DecimalSign, OpenError};
use super::layout::{Layout, Load};
use super::number::Signs;
use super::record::Records;
use super::sample::Sample;
use super::time::{Orders, TimeForm};

/// How the cells of a table are written.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Writing {
    pub(crate) separator: u8,
    pub(crate) form: TimeForm,
    pub(crate) decimal: DecimalSign,
}

impl Writing {
    /// What the first rows tell or, if they leave it open, the rest of the file.
    pub(crate) fn of(
        source: &mut TextFile<'_>,
        sample: &Sample,
        layout: &Layout,
        choices: &Choices,
    ) -> Result<Self, OpenError> {
        let mut evidence = Evidence {
            layout,
            orders: Orders::new(),
            signs: Signs::default(),
            has_order: layout.form.is_some() || choices.dates.is_some(),
            // Between commas, numbers without quotes have points, and so has every one that has none at all.
            has_sign: sample.separator == b',' || choices.decimal.is_some(),
        };
        for record in sample.records.iter().skip(layout.skipped) {
            evidence.see(&|column| Some(&record.get(column)?.text));
        }
        if !evidence.is_clear() && !sample.is_whole {
            let mut text = source.rewound()?;
            let mut records = Records::of(&mut text, sample.separator);
            let mut record = StringRecord::default();
            while !evidence.is_clear() && records.read(&mut record)? {
                evidence.see(&|column| record.get(column).map(str::trim));
            }
        }
        let form = match (layout.form, choices.dates) {
            (Some(form), _) => form,
            (None, Some(order)) => TimeForm::Text(order),
            (None, None) => TimeForm::Text(evidence.orders.decide()?),
        };
        let decimal = choices
            .decimal
            .map_or_else(|| evidence.signs.decide(sample.separator), Ok)?;
        Ok(Self {
            separator: sample.separator,
            form,
            decimal,
        })
    }
}

/// What the rows have shown so far.
struct Evidence<'a> {
    layout: &'a Layout,
    orders: Orders,
    signs: Signs,
    has_order: bool,
    has_sign: bool,
}

impl Evidence<'_> {
    /// Learns from a row, whose cells have these texts.
    fn see<'a>(&mut self, cell: &dyn Fn(usize) -> Option<&'a str>) {
        if let Some(time) = cell(self.layout.time)
            && !self.has_order
        {
            let clock = self.layout.clock.and_then(cell);
            self.has_order = self.orders.see(time, clock);
        }
        if let Load::Columns(columns) = &self.layout.load {
            for &column in columns {
                self.signs.see(cell(column).unwrap_or_default());
            }
            self.has_sign |= self.signs.are_clear();
        }
    }

    fn is_clear(&self) -> bool {
        self.has_order && self.has_sign
    }
}
