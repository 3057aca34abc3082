//! One text: its visible characters, and the duplicates behind them.
//!
//! Undo restores a character at its old position under a new dot. If several replicas restore it concurrently, the
//! position has several dots. The lowest is in the first layer, which is the visible one, the next in the second, and
//! so on. Nearly every text has one layer.

use alloc::vec::Vec;

use super::run::{Piece, Run};
use super::sequence::{Gap, Parts, Sequence, Totals};
use super::spans::{Span, Spans};

/// Receives the characters that appear (`true`) and disappear (`false`).
pub(in crate::crdt) type Observer<'a> = &'a mut dyn FnMut(&Run, &[u8], bool);

#[derive(Clone, Debug, Default)]
pub(in crate::crdt) struct Layers(pub(super) Vec<Sequence>);

impl Layers {
    pub(in crate::crdt) fn visible(&self) -> &Sequence {
        self.0.first().unwrap_or(Sequence::EMPTY)
    }

    pub(in crate::crdt) fn totals(&self) -> Totals {
        let mut sum = Totals::default();
        for totals in self.0.iter().map(Sequence::totals) {
            sum.hash = sum.hash.wrapping_add(totals.hash);
            sum.content += totals.content;
            sum.metadata += totals.metadata;
        }
        sum
    }

    /// The dots of all runs, in no particular order.
    pub(in crate::crdt) fn spans(&self) -> Vec<Span> {
        let mut spans = Vec::new();
        for layer in &self.0 {
            layer.list_spans(&mut spans);
        }
        spans
    }

    /// The characters that have one of these dots.
    pub(in crate::crdt) fn select(&self, spans: &Spans) -> Vec<Piece> {
        let mut pieces = Vec::new();
        for layer in &self.0 {
            pieces.append(&mut layer.select(spans));
        }
        pieces
    }

    /// Inserts characters at new positions, all of which belong into a gap of the visible text.
    pub(in crate::crdt) fn insert(&mut self, gap: Gap, run: Run, text: &[u8]) {
        self.layer(0).insert(gap, run, text);
    }

    /// Adds characters with new dots.
    pub(in crate::crdt) fn add(&mut self, mut pieces: Vec<Piece>, observer: Observer<'_>) {
        let mut depth = 0;
        while !pieces.is_empty() {
            let layer = self.layer(depth);
            for piece in &core::mem::take(&mut pieces) {
                let mut parts = Parts::of(&piece.run, &piece.text);
                while let Some(mut part) = parts.next_in(layer) {
                    if let Some(present) = part.present.take() {
                        if present.run.dot < part.run.dot {
                            pieces.push((part.run, part.text).into());
                            continue;
                        }
                        layer.remove(&part);
                        part.gap = layer.find(part.run.at(0));
                        if depth == 0 {
                            observer(&present.run, &present.text, false);
                        }
                        pieces.push(present);
                    }
                    if depth == 0 {
                        observer(&part.run, part.text, true);
                    }
                    layer.insert(part.gap, part.run, part.text);
                }
            }
            depth += 1;
        }
    }

    /// Removes the characters that have one of these dots. Their duplicates move up.
    pub(in crate::crdt) fn kill(&mut self, spans: &Spans, observer: Observer<'_>) {
        let has_duplicates = self.0.len() > 1;
        let erased = self.erase(&self.select(spans), observer);
        if has_duplicates {
            let mut all = Self::default();
            all.add(erased, &mut |_, _, _| {});
            self.add(all.select(&Spans::new(&all.spans()).minus(spans)), observer);
        }
    }

    /// Removes and returns everything at the positions of these pieces.
    pub(in crate::crdt) fn erase(
        &mut self,
        pieces: &[Piece],
        observer: Observer<'_>,
    ) -> Vec<Piece> {
        let mut erased = Vec::new();
        for (depth, layer) in self.0.iter_mut().enumerate() {
            for piece in pieces {
                layer.erase(&piece.run, &piece.text, &mut erased);
            }
            for piece in erased.iter().take_while(|_| depth == 0) {
                observer(&piece.run, &piece.text, false);
            }
        }
        while self.0.pop_if(|layer| layer.is_empty()).is_some() {}
        erased
    }

    fn layer(&mut self, depth: usize) -> &mut Sequence {
        if depth == self.0.len() {
            self.0.reserve_exact(1);
            self.0.push(Sequence::default());
        }
        &mut self.0[depth]
    }
}

/// The dots of some pieces.
pub(in crate::crdt) fn spans_of(pieces: &[Piece]) -> Spans {
    let spans: Vec<Span> = pieces.iter().map(|piece| piece.run.span()).collect();
    Spans::new(&spans)
}
