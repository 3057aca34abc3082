//! The track: the whole run at a glance.
//!
//! Marks, faults and, under Elections, terms share one axis. They change only when something has happened or a pixel
//! of time has passed, so they have one canvas. The present moves with every frame, and has another.

use quorate_base::Micros;
use quorate_sim::{FaultBand, History, LeaderTerm, MarkKind};

use super::scale::Scale;
use super::thin::{Columns, Kept};
use super::{bands, emphasis};
use crate::format;
use crate::protocol::OtherFuture;
use crate::protocol::ballots::LeaderlessTerm;
use crate::shared::canvas::{
    Align, Color, Extent, Font, GlyphKind, Mark, Pen, Point, Rect, Stroke, column, real,
};
use crate::subject::Subject;

/// Where the axis starts on a wide page: names stand to the left of it.
const NAMES: f64 = 104.0;
/// Below this width there are no names.
const NARROW: f64 = 480.0;
const GRID_TOP: f64 = 17.0;
const LEADERS: f64 = 58.0;
/// The height of a row of leaders.
const ROW: f64 = 16.0;
/// The room that the words "other branch" take.
const NAME_OF_BRANCH: f64 = 76.0;
const FAULTS: f64 = 40.0;
const MARKS: f64 = 20.0;
/// The leaders that are drawn, and the short faults.
const MOST_BANDS: usize = 200;
/// Where the track ends.
const BOTTOM: f64 = 78.0;

/// The axis of a drawing of `extent`.
pub(super) fn scale(extent: Extent, from: Micros, to: Micros) -> Scale {
    let left = if is_narrow(extent) { 12.0 } else { NAMES };
    let right = (extent.width - 16.0).max(left + 1.0);
    Scale {
        from,
        to: to.max(from + Micros(1)),
        left,
        right,
    }
}

/// Whether there is no room for names.
fn is_narrow(extent: Extent) -> bool {
    extent.width < NARROW
}

/// What the still part of the track depends on: two equal outlines look the same.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Outline {
    /// The size of the drawing.
    pub(super) extent: Extent,
    /// Where the axis ends.
    pub(super) end: Micros,
    /// How many pixels of the axis are reached.
    reached: usize,
    marks: Marks,
    leaders: (usize, bool),
    faults: (usize, usize),
    run: u32,
    subject: Subject,
}

/// How many marks and failed decisions there are, and the event of the last mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Marks(usize, Option<u64>);

impl Marks {
    pub(super) fn of(history: &History) -> Self {
        let marks = history.marks();
        let failed = history.failed_decisions().len();
        Self(marks.len() + failed, marks.last().map(|mark| mark.event))
    }
}

impl Outline {
    /// The outline of `history` on an axis that ends at `end`. `run` tells runs apart.
    pub(super) fn new(
        history: &History,
        marks: Marks,
        extent: Extent,
        end: Micros,
        run: u32,
        subject: Subject,
    ) -> Self {
        let scale = scale(extent, Micros::ZERO, end);
        let open = history
            .faults()
            .iter()
            .filter(|fault| fault.to.is_none())
            .count();
        Self {
            extent,
            end,
            // Open bands grow by two pixels at a time.
            reached: column(scale.x(history.end()) / 2.0),
            marks,
            leaders: (
                history.leaders().len(),
                history
                    .leaders()
                    .last()
                    .is_some_and(|leader| leader.to.is_none()),
            ),
            faults: (history.faults().len(), open),
            run,
            subject,
        }
    }
}

/// Draws what stands still. `until` is the end of the scenario.
pub(super) fn draw_still(
    pen: &mut Pen<'_>,
    history: &History,
    outline: &Outline,
    columns: &mut Columns,
    until: Micros,
) {
    let scale = scale(outline.extent, Micros::ZERO, outline.end);
    let subject = outline.subject;
    draw_axis(pen, &scale, until);
    if subject == Subject::Elections {
        let row = Rect::new(scale.left, LEADERS, scale.width(), ROW);
        pen.fill_rect(row, pen.palette().quiet);
        draw_leaderless_terms(pen, history, &scale);
        draw_leaders(pen, history.leaders(), history.end(), &scale, LEADERS);
    }
    draw_faults(pen, history.faults(), history.end(), &scale);
    columns.update(history.marks(), &scale);
    let kept = columns.kept(emphasis::marks(subject));
    draw_marks(pen, history, &kept, &scale);
}

fn draw_axis(pen: &mut Pen<'_>, scale: &Scale, until: Micros) {
    let palette = pen.palette();
    // The first and the last label are not centred, so they need half a label more.
    let has_tenths = scale.to < Micros::from_secs(12);
    let finest = Micros::from_millis(if has_tenths { 100 } else { 1_000 });
    let letters = format::tick(until, finest, until).len();
    let (step, ticks) = scale.ticks(10.0 * real(letters as u64));
    let ticks: Vec<_> = ticks.collect();
    pen.lines(Stroke::solid(palette.hairline, 1.0), |lines| {
        for at in &ticks {
            let x = scale.x(*at);
            lines.add(Point::new(x, GRID_TOP), Point::new(x, BOTTOM));
        }
    });
    for at in ticks {
        let x = scale.x(at);
        let align = match at {
            Micros::ZERO => Align::Start,
            _ if x > scale.right - 20.0 => Align::End,
            _ => Align::Middle,
        };
        let words = format::tick(at, step, until);
        pen.text(
            Font::Small,
            align,
            palette.caption,
            Point::new(x, 14.0),
            &words,
        );
    }
    if is_narrow(pen.extent()) {
        return;
    }
    for (name, y) in [
        (format::axis_unit(until), 14.0),
        ("terms", LEADERS + 12.0),
        ("faults", FAULTS + 11.0),
        ("marks", MARKS + 12.0),
    ] {
        pen.text(
            Font::Small,
            Align::Start,
            palette.caption,
            Point::new(16.0, y),
            name,
        );
    }
}

/// Draws the lane of a branch that is not shown, on the axis of the track.
pub(super) fn draw_other_branch(
    pen: &mut Pen<'_>,
    other: &OtherFuture,
    scale: &Scale,
    subject: Subject,
) {
    let palette = pen.palette();
    let (left, right) = (scale.x(other.from), scale.x(other.to).min(scale.right));
    // An action before the first election or at the last moment has a lane, too.
    let row = Rect::new(left, 0.0, (right - left).max(3.0), ROW);
    pen.fill_rect(row, palette.hairline);
    let stretch = Scale {
        from: other.from,
        to: other.to.max(other.from + Micros(1)),
        left,
        right,
    };
    if subject == Subject::Elections {
        draw_leaders(pen, &other.leaders, other.to, &stretch, 0.0);
    }
    // Without a column of names it stands beside the lane, where there is room for it.
    let (x, align) = if !is_narrow(pen.extent()) {
        (16.0, Align::Start)
    } else if left > NAME_OF_BRANCH {
        (left - 6.0, Align::End)
    } else {
        (scale.right - 4.0, Align::End)
    };
    let at = Point::new(x, 12.0);
    pen.haloed(Font::Small, align, palette.caption, at, "other branch");
}

fn draw_leaders(pen: &mut Pen<'_>, leaders: &[LeaderTerm], reached: Micros, scale: &Scale, y: f64) {
    let palette = pen.palette();
    let times = |leader: &LeaderTerm| (leader.from, leader.to);
    for (leader, x0, x1) in bands::in_a_row(leaders, times, (scale, reached), MOST_BANDS) {
        let ink = palette.term(leader.term);
        pen.fill_rect(Rect::new(x0, y, (x1 - x0 - 1.0).max(1.5), ROW), ink.fill);
        let (term, node) = (leader.term, leader.node);
        let names = [
            format!("Term {term}: {node} leads"),
            format!("T{term}: {node} leads"),
            format!("T{term} {node}"),
            node.to_string(),
        ];
        // The newest band starts narrow, and the track after it is still empty.
        let is_newest = leader.to.is_none() && leaders.last() == Some(leader);
        if is_newest && x1 - x0 < width_of(&names[0]) && width_of(&names[0]) <= scale.right - x1 {
            name_band(pen, &names, (x1, scale.right), y, palette.text);
        } else {
            name_band(pen, &names, (x0, x1), y, ink.text);
        }
    }
}

fn draw_leaderless_terms(pen: &mut Pen<'_>, history: &History, scale: &Scale) {
    let (palette, terms) = (pen.palette(), LeaderlessTerm::all(history));
    let times = |it: &LeaderlessTerm| (it.from, it.to);
    for (it, x0, x1) in bands::in_a_row(&terms, times, (scale, history.end()), MOST_BANDS) {
        let band = Rect::new(x0, LEADERS, (x1 - x0 - 1.0).max(1.5), ROW);
        pen.fill_rect(band, palette.term(it.term).wash);
        let (term, outcome) = (it.term, it.outcome());
        let names = [
            format!("Term {term}: {outcome}"),
            format!("T{term}: {outcome}"),
            format!("T{term}"),
        ];
        name_band(pen, &names, (x0, x1), LEADERS, palette.text);
    }
}

/// Writes the first of `names` that fits into a band.
fn name_band(pen: &mut Pen<'_>, names: &[String], (x0, x1): (f64, f64), y: f64, color: Color) {
    if let Some(name) = names.iter().find(|name| width_of(name) <= x1 - x0) {
        let at = Point::new(x0 + 5.0, y + 12.0);
        pen.text(Font::Inside, Align::Start, color, at, name);
    }
}

/// The width that a band needs for a name.
fn width_of(name: &str) -> f64 {
    10.0 + 6.7 * real(name.len() as u64)
}

fn draw_faults(pen: &mut Pen<'_>, faults: &[FaultBand], reached: Micros, scale: &Scale) {
    let palette = pen.palette();
    let faults = bands::of_faults(faults, (scale, reached), MOST_BANDS);
    for &(_, x0, x1) in &faults {
        let band = Rect::new(x0, FAULTS, (x1 - x0).max(3.0), 14.0);
        // Opaque, so that overlapping faults do not darken the ground of their labels.
        pen.fill_rect(band, palette.surface.mix(palette.bad, 0.16));
    }
    for &(_, x0, _) in &faults {
        pen.fill_rect(
            Rect::new(x0 - 1.0, FAULTS, 2.0, 14.0),
            palette.bad.fade(0.55),
        );
    }
    if is_narrow(pen.extent()) {
        return;
    }
    let mut free_from = scale.left;
    for (i, &(fault, x, _)) in faults.iter().enumerate() {
        let width = 5.9 * real(fault.label.chars().count() as u64);
        let next = faults
            .get(i + 1)
            .map_or(scale.right, |(_, next, _)| next - 4.0);
        let y = FAULTS + 11.0;
        if x + 6.0 >= free_from && x + 6.0 + width <= next {
            let at = Point::new(x + 6.0, y);
            pen.text(Font::Small, Align::Start, palette.text, at, &fault.label);
            free_from = x + width + 14.0;
        } else if x - 6.0 - width >= free_from {
            pen.text(
                Font::Small,
                Align::End,
                palette.text,
                Point::new(x - 6.0, y),
                &fault.label,
            );
        }
        free_from = free_from.max(x);
    }
}

fn draw_marks(pen: &mut Pen<'_>, history: &History, kept: &[Kept], scale: &Scale) {
    let palette = pen.palette();
    let base = MARKS + 17.5;
    pen.line(
        Stroke::solid(palette.hairline, 1.0),
        Point::new(scale.left, base),
        Point::new(scale.right, base),
    );
    let x = |kept: &Kept| scale.left + real(kept.column as u64) + 0.5;
    pen.lines(Stroke::solid(palette.caption, 1.0), |lines| {
        for kept in kept.iter().filter(|kept| kept.kind == MarkKind::Commit) {
            lines.add(
                Point::new(x(kept), base - 5.5),
                Point::new(x(kept), base - 0.5),
            );
        }
    });
    for kept in kept.iter().filter(|kept| kept.kind != MarkKind::Commit) {
        let at = Point::new(x(kept), MARKS + 6.0);
        let is_here = |time| column(scale.x(time) - scale.left) == kept.column;
        let shape = if has_failed(history, kept.kind, is_here) {
            GlyphKind::NotCarriedOut
        } else {
            glyph(kept.kind)
        };
        pen.glyph(shape, Mark::new(at, size(kept.kind), 0));
    }
}

/// Whether a mark is a decision that was not carried out. `is_here` recognizes the time of the mark.
fn has_failed(history: &History, kind: MarkKind, is_here: impl Fn(Micros) -> bool) -> bool {
    let mut failed = history.failed_decisions().iter();
    matches!(kind, MarkKind::ScaleOut | MarkKind::ScaleIn)
        && failed.any(|it| is_here(it.decided_at))
}

/// The picture of a mark.
pub(super) const fn glyph(kind: MarkKind) -> GlyphKind {
    match kind {
        MarkKind::Election => GlyphKind::Election,
        MarkKind::SplitVote => GlyphKind::SplitVote,
        MarkKind::Commit => GlyphKind::Commit,
        MarkKind::Merge => GlyphKind::Merge,
        MarkKind::Prune => GlyphKind::Prune,
        MarkKind::ScaleOut => GlyphKind::ScaleOut,
        MarkKind::ScaleIn => GlyphKind::ScaleIn,
        MarkKind::Violation => GlyphKind::Violation,
        MarkKind::Action => GlyphKind::Action,
    }
}

/// The radius of a mark, so that all look the same size.
const fn size(kind: MarkKind) -> f64 {
    match kind {
        MarkKind::Election | MarkKind::Violation => 5.5,
        MarkKind::SplitVote => 4.4,
        _ => 5.0,
    }
}

/// Draws the selected mark and the present.
pub(super) fn draw_moving(pen: &mut Pen<'_>, scale: &Scale, chosen: Option<Micros>, now: Micros) {
    let palette = pen.palette();
    if let Some(at) = chosen {
        let at = Point::new(scale.x(at), MARKS + 6.0);
        pen.arc(Stroke::solid(palette.accent, 2.0), at, 8.5, 1.0);
    }
    let x = scale.x(now);
    let (top, bottom) = (Point::new(x, GRID_TOP), Point::new(x, BOTTOM));
    pen.line(Stroke::solid(palette.accent, 1.5), top, bottom);
}

/// Whether a point lies in the row of the marks.
pub(super) fn is_on_marks(y: f64) -> bool {
    (MARKS - 3.0..FAULTS - 3.0).contains(&y)
}
