//! Draws the timeline's track, which shows the whole run on one time axis.
//!
//! The track has a row of marks, a row of faults and, for Elections, a row of terms. These change only after an event
//! or when time has advanced by a few pixels, so they are on a static canvas. The playhead moves in every frame, and is
//! on a second canvas.

use quorate_base::Micros;
use quorate_sim::{FaultBand, History, LeaderTerm, MarkKind};

use super::bands::{self, Band};
use super::emphasis;
use super::scale::Scale;
use super::thinning::{Columns, VisibleMark};
use crate::format;
use crate::protocol::OtherBranch;
use crate::protocol::ballots::LeaderlessTerm;
use crate::shared::canvas::{
    Align, Color, Extent, Font, GlyphKind, Mark, Pen, Point, Rect, Stroke, column, real,
};
use crate::subject::Subject;

/// The width of the row names. On a wide page, the axis starts after them.
const ROW_NAMES_WIDTH: f64 = 104.0;
/// Below this width, the row names are omitted.
const MIN_WIDTH_FOR_NAMES: f64 = 480.0;
/// The top of the grid lines and the playhead.
const GRID_TOP: f64 = 17.0;
/// The top of the row of terms.
const TERMS_TOP: f64 = 58.0;
/// The height of the row of terms.
const TERMS_HEIGHT: f64 = 16.0;
/// The width of the label "other branch".
const BRANCH_LABEL_WIDTH: f64 = 76.0;
/// The top of the row of faults.
const FAULTS_TOP: f64 = 40.0;
/// The top of the row of marks.
const MARKS_TOP: f64 = 20.0;
/// The approximate maximum number of terms, and of short faults, that are drawn.
const MAX_BANDS: usize = 200;
/// The bottom of the track.
const BOTTOM: f64 = 78.0;

/// The time axis from `from` to `to` on a canvas of size `extent`.
pub(super) fn scale(extent: Extent, from: Micros, to: Micros) -> Scale {
    let left = if is_narrow(extent) {
        12.0
    } else {
        ROW_NAMES_WIDTH
    };
    let right = (extent.width - 16.0).max(left + 1.0);
    Scale {
        from,
        to: to.max(from + Micros(1)),
        left,
        right,
    }
}

/// Whether the canvas is too narrow for the row names.
fn is_narrow(extent: Extent) -> bool {
    extent.width < MIN_WIDTH_FOR_NAMES
}

/// A summary of everything that the static canvas depends on. The canvas is redrawn only when this value changes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct RedrawKey {
    /// The size of the canvas.
    pub(super) extent: Extent,
    /// The time at the end of the axis.
    pub(super) end: Micros,
    /// The end of the simulated part of the axis, in steps of two pixels.
    reached: usize,
    marks: MarksVersion,
    leader_count: usize,
    is_last_leader_in_office: bool,
    fault_count: usize,
    open_fault_count: usize,
    run: u32,
    subject: Subject,
}

/// A value that changes whenever the history's marks or failed decisions change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct MarksVersion {
    /// The number of marks plus the number of failed decisions.
    count: usize,
    /// The event of the last mark.
    last_event: Option<u64>,
}

impl MarksVersion {
    pub(super) fn of(history: &History) -> Self {
        let marks = history.marks();
        let failed = history.failed_decisions().len();
        Self {
            count: marks.len() + failed,
            last_event: marks.last().map(|mark| mark.event),
        }
    }
}

impl RedrawKey {
    /// Summarizes `history` for an axis that ends at `end`. `run` distinguishes one run from the next.
    pub(super) fn new(
        history: &History,
        marks: MarksVersion,
        extent: Extent,
        end: Micros,
        run: u32,
        subject: Subject,
    ) -> Self {
        let scale = scale(extent, Micros::ZERO, end);
        let open_fault_count = history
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
            leader_count: history.leaders().len(),
            is_last_leader_in_office: history
                .leaders()
                .last()
                .is_some_and(|leader| leader.to.is_none()),
            fault_count: history.faults().len(),
            open_fault_count,
            run,
            subject,
        }
    }
}

/// Draws the static canvas: the axis, terms, faults and marks. `until` is the end of the scenario.
pub(super) fn draw_static(
    pen: &mut Pen<'_>,
    history: &History,
    key: &RedrawKey,
    columns: &mut Columns,
    until: Micros,
) {
    let scale = scale(key.extent, Micros::ZERO, key.end);
    let subject = key.subject;
    draw_axis(pen, &scale, until);
    if subject == Subject::Elections {
        let row = Rect::new(scale.left, TERMS_TOP, scale.width(), TERMS_HEIGHT);
        pen.fill_rect(row, pen.palette().quiet);
        draw_leaderless_terms(pen, history, &scale);
        draw_leaders(pen, history.leaders(), history.end(), &scale, TERMS_TOP);
    }
    draw_faults(pen, history.faults(), history.end(), &scale);
    columns.update(history.marks(), &scale);
    let visible = columns.visible(emphasis::marks(subject));
    draw_marks(pen, history, &visible, &scale);
}

/// Draws the grid lines, the time labels and the row names.
fn draw_axis(pen: &mut Pen<'_>, scale: &Scale, until: Micros) {
    let palette = pen.palette();
    let has_tenths = scale.to < Micros::from_secs(12);
    let finest = Micros::from_millis(if has_tenths { 100 } else { 1_000 });
    let label_length = format::tick(until, finest, until).len();
    // Allow extra space between ticks, because the first and last labels are not centred on theirs.
    let (step, ticks) = scale.ticks(10.0 * real(label_length as u64));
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
        let label = format::tick(at, step, until);
        pen.text(
            Font::Small,
            align,
            palette.caption,
            Point::new(x, 14.0),
            &label,
        );
    }
    if is_narrow(pen.extent()) {
        return;
    }
    for (name, y) in [
        (format::axis_unit(until), 14.0),
        ("terms", TERMS_TOP + 12.0),
        ("faults", FAULTS_TOP + 11.0),
        ("marks", MARKS_TOP + 12.0),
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
    other: &OtherBranch,
    scale: &Scale,
    subject: Subject,
) {
    let palette = pen.palette();
    let (left, right) = (scale.x(other.from), scale.x(other.to).min(scale.right));
    // The minimum width keeps the lane visible even if the branch is very short.
    let row = Rect::new(left, 0.0, (right - left).max(3.0), TERMS_HEIGHT);
    pen.fill_rect(row, palette.hairline);
    let branch_scale = Scale {
        from: other.from,
        to: other.to.max(other.from + Micros(1)),
        left,
        right,
    };
    if subject == Subject::Elections {
        draw_leaders(pen, &other.leaders, other.to, &branch_scale, 0.0);
    }
    // The label goes with the row names. A narrow canvas has none, so there it goes before the lane or at the right
    // edge.
    let (x, align) = if !is_narrow(pen.extent()) {
        (16.0, Align::Start)
    } else if left > BRANCH_LABEL_WIDTH {
        (left - 6.0, Align::End)
    } else {
        (scale.right - 4.0, Align::End)
    };
    let at = Point::new(x, 12.0);
    pen.text_with_halo(Font::Small, align, palette.caption, at, "other branch");
}

/// Draws a labelled band for each leader's term, in the row whose top is at `y`.
fn draw_leaders(pen: &mut Pen<'_>, leaders: &[LeaderTerm], reached: Micros, scale: &Scale, y: f64) {
    let palette = pen.palette();
    let times = |leader: &LeaderTerm| (leader.from, leader.to);
    for Band {
        item: leader,
        left,
        right,
    } in bands::sequential(leaders, times, scale, reached, MAX_BANDS)
    {
        let ink = palette.term(leader.term);
        pen.fill_rect(
            Rect::new(left, y, (right - left - 1.0).max(1.5), TERMS_HEIGHT),
            ink.fill,
        );
        let (term, node) = (leader.term, leader.node);
        let labels = [
            format!("Term {term}: {node} leads"),
            format!("T{term}: {node} leads"),
            format!("T{term} {node}"),
            node.to_string(),
        ];
        // The newest band starts out narrow. Until its full label fits inside, put the label in the empty space after
        // it.
        let is_newest = leader.to.is_none() && leaders.last() == Some(leader);
        let full_width = width_of(&labels[0]);
        let fits_only_after = right - left < full_width && full_width <= scale.right - right;
        if is_newest && fits_only_after {
            label_band(pen, &labels, (right, scale.right), y, palette.text);
        } else {
            label_band(pen, &labels, (left, right), y, ink.text);
        }
    }
}

/// Draws a pale band for each term that has no leader.
fn draw_leaderless_terms(pen: &mut Pen<'_>, history: &History, scale: &Scale) {
    let (palette, terms) = (pen.palette(), LeaderlessTerm::all(history));
    let times = |term: &LeaderlessTerm| (term.from, term.to);
    for Band {
        item: leaderless,
        left,
        right,
    } in bands::sequential(&terms, times, scale, history.end(), MAX_BANDS)
    {
        let band = Rect::new(left, TERMS_TOP, (right - left - 1.0).max(1.5), TERMS_HEIGHT);
        pen.fill_rect(band, palette.term(leaderless.term).wash);
        let (term, outcome) = (leaderless.term, leaderless.outcome());
        let labels = [
            format!("Term {term}: {outcome}"),
            format!("T{term}: {outcome}"),
            format!("T{term}"),
        ];
        label_band(pen, &labels, (left, right), TERMS_TOP, palette.text);
    }
}

/// Draws the first of `labels` that fits between `left` and `right`.
fn label_band(
    pen: &mut Pen<'_>,
    labels: &[String],
    (left, right): (f64, f64),
    y: f64,
    color: Color,
) {
    if let Some(label) = labels.iter().find(|label| width_of(label) <= right - left) {
        let at = Point::new(left + 5.0, y + 12.0);
        pen.text(Font::Inside, Align::Start, color, at, label);
    }
}

/// The width that a band needs for a label.
fn width_of(label: &str) -> f64 {
    10.0 + 6.7 * real(label.len() as u64)
}

/// Draws a band for each fault, and the labels that fit.
fn draw_faults(pen: &mut Pen<'_>, faults: &[FaultBand], reached: Micros, scale: &Scale) {
    let palette = pen.palette();
    let faults = bands::of_faults(faults, scale, reached, MAX_BANDS);
    for &Band { left, right, .. } in &faults {
        let band = Rect::new(left, FAULTS_TOP, (right - left).max(3.0), 14.0);
        // The colour is opaque, so that overlapping faults do not darken the background of their labels.
        pen.fill_rect(band, palette.surface.mix(palette.bad, 0.16));
    }
    for &Band { left, .. } in &faults {
        pen.fill_rect(
            Rect::new(left - 1.0, FAULTS_TOP, 2.0, 14.0),
            palette.bad.fade(0.55),
        );
    }
    if !is_narrow(pen.extent()) {
        label_faults(pen, &faults, scale);
    }
}

/// Puts each label after the start of its fault. If it would run into the next fault, it goes before the start instead.
fn label_faults(pen: &mut Pen<'_>, faults: &[Band<'_, FaultBand>], scale: &Scale) {
    let palette = pen.palette();
    let mut free_from = scale.left;
    for (i, band) in faults.iter().enumerate() {
        let (fault, x) = (band.item, band.left);
        let width = 5.9 * real(fault.label.chars().count() as u64);
        let label_limit = faults
            .get(i + 1)
            .map_or(scale.right, |next| next.left - 4.0);
        let y = FAULTS_TOP + 11.0;
        if x + 6.0 >= free_from && x + 6.0 + width <= label_limit {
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

/// Draws commits as hairlines on a baseline, and all other marks as glyphs above it.
fn draw_marks(pen: &mut Pen<'_>, history: &History, marks: &[VisibleMark], scale: &Scale) {
    let palette = pen.palette();
    let base = MARKS_TOP + 17.5;
    pen.line(
        Stroke::solid(palette.hairline, 1.0),
        Point::new(scale.left, base),
        Point::new(scale.right, base),
    );
    let x = |mark: &VisibleMark| scale.left + real(mark.column as u64) + 0.5;
    pen.lines(Stroke::solid(palette.caption, 1.0), |lines| {
        for mark in marks.iter().filter(|mark| mark.kind == MarkKind::Commit) {
            lines.add(
                Point::new(x(mark), base - 5.5),
                Point::new(x(mark), base - 0.5),
            );
        }
    });
    for mark in marks.iter().filter(|mark| mark.kind != MarkKind::Commit) {
        let at = Point::new(x(mark), MARKS_TOP + 6.0);
        let is_in_column = |time| column(scale.x(time) - scale.left) == mark.column;
        let shape = if has_failed(history, mark.kind, is_in_column) {
            GlyphKind::NotCarriedOut
        } else {
            glyph(mark.kind)
        };
        pen.glyph(shape, Mark::new(at, size(mark.kind), 0));
    }
}

/// Whether a mark is a scaling decision that was not carried out. `is_in_column` tests whether a time falls into the
/// mark's pixel column.
fn has_failed(history: &History, kind: MarkKind, is_in_column: impl Fn(Micros) -> bool) -> bool {
    let mut failed = history.failed_decisions().iter();
    matches!(kind, MarkKind::ScaleOut | MarkKind::ScaleIn)
        && failed.any(|failure| is_in_column(failure.decided_at))
}

/// The glyph for a kind of mark.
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

/// The radius of a mark's glyph. The radii differ so that all glyphs appear equally large.
const fn size(kind: MarkKind) -> f64 {
    match kind {
        MarkKind::Election | MarkKind::Violation => 5.5,
        MarkKind::SplitVote => 4.4,
        _ => 5.0,
    }
}

/// Draws the animated canvas: a circle around the selected mark, and the playhead at `now`.
pub(super) fn draw_moving(
    pen: &mut Pen<'_>,
    scale: &Scale,
    selected_time: Option<Micros>,
    now: Micros,
) {
    let palette = pen.palette();
    if let Some(at) = selected_time {
        let at = Point::new(scale.x(at), MARKS_TOP + 6.0);
        pen.arc(Stroke::solid(palette.accent, 2.0), at, 8.5, 1.0);
    }
    let x = scale.x(now);
    let (top, bottom) = (Point::new(x, GRID_TOP), Point::new(x, BOTTOM));
    pen.line(Stroke::solid(palette.accent, 1.5), top, bottom);
}

/// Whether `y` lies in the row of marks.
pub(super) fn is_on_marks(y: f64) -> bool {
    (MARKS_TOP - 3.0..FAULTS_TOP - 3.0).contains(&y)
}
