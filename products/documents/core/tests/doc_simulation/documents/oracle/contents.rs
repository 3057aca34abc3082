//! Checks the contents that a replica shows against the writes that it holds.

use std::collections::{BTreeMap, BTreeSet};

use quorate::codec::hash;
use quorate::crdt::Path;
use quorate::crdt::doc::Json;
use serde_json::Value;

use super::ledger::{Ledger, View};
use super::write::{Content, Token, token_in};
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
        Property::Conflicts.require(total == view.count(&Path::of(["total", "M"])), || {
            format!("the JSON has the total {total}, unlike the counter")
        })?;
        self.check_counters(view)
    }

    /// Sorted. A character that two replicas restored counts once.
    pub(super) fn visible_tokens(&self, view: &View) -> Vec<Token> {
        let visible = view.writes().filter(|&id| self.is_visible(view, id));
        let mut tokens: Vec<Token> = visible.filter_map(|id| self.write(id).token()).collect();
        tokens.sort_unstable();
        tokens.dedup();
        tokens
    }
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
