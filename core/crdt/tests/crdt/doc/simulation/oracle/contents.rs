//! Checks the contents that a replica shows against the writes that it holds.

use std::collections::{BTreeMap, BTreeSet};

use quorate::codec::hash;
use quorate::crdt::Path;
use quorate::crdt::doc::Json;
use serde_json::Value;

use super::ledger::{Ledger, View};
use super::write::{
    BASELINE, Content, FIRST, FIRST_COPY, RETRACTION_END, RETRACTION_START, Token, Write, token_in,
};
use super::{Oracle, Property, Verdict};

/// What replicas have shown so far.
#[derive(Default)]
pub(super) struct History {
    /// The hash of the contents, by the hash of the version.
    shown: BTreeMap<u64, u64>,
    /// For each character, those that have directly followed it.
    successors: BTreeMap<char, BTreeSet<char>>,
    /// The hashes of the texts that were checked.
    texts: BTreeSet<u64>,
}

impl Oracle {
    /// Checks the JSON of a document, of which `parsed` is the tree.
    pub(in super::super) fn check_contents(
        &mut self,
        view: &View,
        json: &Json,
        parsed: &Value,
    ) -> Verdict {
        let (mut shown, mut texts) = (Vec::new(), Vec::new());
        collect(parsed, &mut shown, &mut texts);
        shown.extend(json.bytes.iter().filter_map(|(_, bytes)| token_in(bytes)));
        for text in texts {
            self.history.check_order(text)?;
        }
        shown.sort_unstable();
        let is_back = |id| {
            matches!(self.ledger.write(id).content, Content::Undone(_))
                && self.ledger.is_visible(view, id)
        };
        if view.writes().any(is_back) {
            self.reached.insert("undone container restored");
        }
        self.ledger
            .check_shown(view, &shown, parsed["total"].as_i64().unwrap_or(0).into())?;
        let (version, contents) = (
            hash(view.version.to_string().as_bytes()),
            hash(json.text.as_bytes()),
        );
        let earlier = *self.history.shown.entry(version).or_insert(contents);
        // Under a reused ID, equal versions differ until the replicas meet.
        Property::Convergence.require(earlier == contents || self.ledger.has_reuse, || {
            format!(
                "another replica showed {} differently: {:.300}",
                view.version, json.text
            )
        })
    }
}

impl Ledger {
    /// Checks the sorted tokens that a document shows, and its counter `total`.
    pub(super) fn check_shown(&self, view: &View, shown: &[Token], total: i128) -> Verdict {
        let expected = self.visible_tokens(view);
        Property::Conflicts.require(shown == expected, || {
            let differs = |token: &&Token| shown.contains(token) != expected.contains(token);
            let wrong: Vec<&Token> = shown.iter().chain(&expected).filter(differs).collect();
            format!(
                "{} tokens show instead of {}; these differ: {wrong:?}",
                shown.len(),
                expected.len()
            )
        })?;
        // A reconciliation can count an addition twice.
        let (mut added, mut is_exact, mut incomplete) = (0, !self.has_reuse, BTreeSet::new());
        for (id, change) in self
            .changes
            .iter()
            .enumerate()
            .filter(|(_, change)| change.amount != 0)
        {
            if view.has_part_of(id) {
                added += change.amount;
                // After a session has changed its ID, a redo can arrive before the undo.
                is_exact &= !incomplete.contains(&change.session);
            } else {
                incomplete.insert(change.session);
            }
        }
        Property::Conflicts.require(
            total == self.total(view) && (total == added || !is_exact),
            || {
                format!(
                    "the counter shows {total}, holds {} and was given {added}",
                    self.total(view)
                )
            },
        )
    }

    /// Sorted. A character that two replicas restored counts once.
    pub(super) fn visible_tokens(&self, view: &View) -> Vec<Token> {
        let visible = view.writes().filter(|&id| self.is_visible(view, id));
        let mut tokens: Vec<Token> = visible.filter_map(|id| self.write(id).token()).collect();
        tokens.sort_unstable();
        tokens.dedup();
        tokens
    }

    /// The value of the counter `total`.
    pub(super) fn total(&self, view: &View) -> i128 {
        let counter = Path::of(["total"]);
        count(
            view.writes()
                .map(|id| self.write(id))
                .filter(|write| write.path.is_under(&counter)),
        )
    }
}

/// The events of one sum. Each part is a version and an amount.
#[derive(Default)]
struct Sum<'a> {
    first: Option<(u64, i64)>,
    rest: Option<(u64, i64)>,
    baseline: Option<(u64, i64)>,
    /// The ends of retracted ranges: the version, whether a range starts there, the row, and the amount of `rest`.
    retractions: BTreeSet<(u64, bool, &'a Path, i64)>,
}

impl Sum<'_> {
    fn value(&self, is_top_level: bool) -> i64 {
        let (version, rest) = self.rest.unwrap_or_default();
        let rest = rest - self.retracted();
        match (self.first, self.baseline) {
            (_, Some((cleared, _))) if cleared >= version => 0,
            (Some((_, first)), _) => first + rest + self.baseline.unwrap_or_default().1,
            (None, _) if version == 1 || is_top_level => rest,
            (None, _) => 0,
        }
    }

    /// What the retracted ranges have added after the baseline and up to the newest version.
    fn retracted(&self) -> i64 {
        let (newest, rest) = self.rest.unwrap_or_default();
        let clamped = |version: u64, amount: i64| match self.first.zip(self.baseline) {
            Some(((_, first), (cleared, negated))) if cleared >= version => -negated - first,
            _ if version > newest => rest,
            _ => amount,
        };
        let ends: Vec<_> = self.retractions.iter().collect();
        let runs = ends.chunk_by(|one, next| one.1 == next.1);
        runs.map(|run| match (run[0], run[run.len() - 1]) {
            (&(version, true, _, amount), _) => -clamped(version, amount),
            (_, &(version, _, _, amount)) => clamped(version, amount),
        })
        .sum()
    }
}

/// The value of a counter with these events.
pub(super) fn count<'a>(writes: impl Iterator<Item = &'a Write>) -> i128 {
    let mut sums = BTreeMap::<u64, Sum<'a>>::new();
    let mut is_top_level = false;
    for write in writes {
        let Content::Sum(amount) = write.content else {
            continue;
        };
        is_top_level = write.enclosing.is_empty();
        let sum = sums.entry(write.time.0 << 8 >> 24).or_default();
        let version = write.time.0 & 0xffff;
        let part = Some((version, amount));
        match write.time.0.to_be_bytes()[0] {
            FIRST | FIRST_COPY => sum.first = sum.first.max(part),
            BASELINE => sum.baseline = sum.baseline.max(part),
            kind @ (RETRACTION_START | RETRACTION_END) => {
                let is_start = kind == RETRACTION_START;
                let rest = if is_start { amount } else { -amount };
                sum.retractions
                    .insert((version, is_start, &write.path, rest));
            }
            _ => sum.rest = sum.rest.max(part),
        }
    }
    let values = sums.values().map(|sum| sum.value(is_top_level));
    values.map(i128::from).sum()
}

impl History {
    fn check_order(&mut self, text: &str) -> Verdict {
        if !self.texts.insert(hash(text.as_bytes())) {
            return Ok(());
        }
        for (left, right) in text.chars().zip(text.chars().skip(1)) {
            self.successors.entry(left).or_default().insert(right);
        }
        let mut earlier = BTreeSet::new();
        for character in text.chars() {
            let mut successors = self.successors.get(&character).into_iter().flatten();
            let holds = earlier.insert(character) && successors.all(|next| !earlier.contains(next));
            Property::TextOrder.require(holds, || format!("{character:?} in {text:.300}"))?;
        }
        Ok(())
    }
}

/// Only values have `#` in them, so every other string is a text.
fn collect<'a>(value: &'a Value, tokens: &mut Vec<Token>, texts: &mut Vec<&'a str>) {
    match value {
        Value::String(text) if text.starts_with('#') => tokens.extend(token_in(text.as_bytes())),
        Value::String(text) => {
            tokens.extend(text.chars().map(Token::from));
            texts.push(text);
        }
        Value::Array(items) => items.iter().for_each(|item| collect(item, tokens, texts)),
        Value::Object(map) => map.values().for_each(|item| collect(item, tokens, texts)),
        _ => {}
    }
}
