//! How the cells of a table are written: its times and its decimal sign.

use super::TextFile;
use super::choices::{Choices, DecimalSign, OpenError};
use super::layout::{Layout, Load};
use super::number::Signs;
use super::record::{Records, Splitting};
use super::sample::Sample;
use super::time::{Orders, TimeForm, has_dotted_date};

/// How the cells of a table are written.
#[derive(Clone, Debug)]
pub(crate) struct Writing {
    pub(crate) splitting: Splitting,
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
        let has_commas = sample.splitting.separator == b',';
        let mut evidence = Evidence {
            layout,
            orders: Orders::new(),
            signs: Signs::default(),
            has_order: layout.form.is_some() || choices.dates.is_some(),
            has_sign: choices.decimal.is_some(),
        };
        for record in sample.records.iter().skip(layout.skipped) {
            evidence.see(&|column| Some(&record.get(column)?.text));
        }
        // Tables with commas are usually English, but a German LibreOffice writes them too.
        let mut times = sample.rows().filter_map(|row| row.get(layout.time));
        let has_dotted_dates = times.any(|time| has_dotted_date(&time.text));
        // Stored scenarios were recorded without the question.
        let never_asks = choices.takes_first && !choices.strict;
        let is_english =
            |signs: Signs| has_commas && (never_asks || signs.look_english() && !has_dotted_dates);
        // Most such tables have only whole numbers, and would be read twice for nothing.
        evidence.has_sign |= is_english(evidence.signs);
        if !evidence.is_clear() && !sample.is_whole {
            let mut records = Records::of(source.rewound()?, &sample.splitting);
            while !evidence.is_clear()
                && let Some(record) = records.read()?
            {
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
            .map_or_else(|| evidence.signs.decide(is_english(evidence.signs)), Ok)?;
        Ok(Self {
            splitting: sample.splitting.clone(),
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
