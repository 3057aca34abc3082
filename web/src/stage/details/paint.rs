//! Draws a report: the headline, the nodes, their cards and the deltas that have just arrived.

use core::f64::consts::TAU;

use super::card::{self, Card, Chip, GAP, Gauge, PADDING, PIP, Piece, Report, Row, TICK, Tone};
use super::recent::Delivery;
use crate::canvas::{Align, Color, Dash, Font, GlyphKind, Pen, Point, Rect, Stroke, real};
use crate::stage::density::{Density, ROW};
use crate::stage::ground::{draw_body, timer_radius, timer_width};
use crate::stage::ring::{Place, Ring};
use crate::stage::trip::Trip;

/// The height of a chip.
const CHIP: f64 = 16.0;
/// The distance from the middle of a row to the baseline of its text.
const BASELINE: f64 = 4.0;
/// More deliveries than this would hide the cluster.
const MOST_DELIVERIES: usize = 6;
/// How far a label may move to the right of its way to find room, best first.
const ASIDE: [f64; 5] = [0.0, 18.0, -18.0, 36.0, -36.0];
/// How far a label may move ahead of its delta in flight to find room, best first.
const SHIFTS: [f64; 9] = [0.0, 12.0, -12.0, 24.0, -24.0, 36.0, -36.0, 48.0, -48.0];

pub(super) fn draw(pen: &mut Pen<'_>, ring: &Ring, report: &Report) {
    for (_, trip) in trips(ring, &report.deliveries) {
        draw_arrow(pen, &trip);
    }
    if let Some(area) = ring.headline {
        draw_row(
            pen,
            &report.headline,
            Point::new(area.x, area.y + area.height / 2.0),
        );
    }
    for card in &report.cards {
        if let Some(place) = ring.place(card.node) {
            draw_node(pen, ring, place.at, card);
            draw_rows(pen, ring, place, &card.rows);
        }
    }
}

fn draw_node(pen: &mut Pen<'_>, ring: &Ring, at: Point, card: &Card) {
    // Without a card there is no badge, so the letter takes the place of the name.
    let name = match card.group {
        Some(group) if ring.density == Density::Silent => card::letter(group),
        _ => card.node.to_string(),
    };
    // The corners of a square would touch the arc.
    let is_square = matches!(
        card.shape,
        GlyphKind::Worker | GlyphKind::Starting | GlyphKind::Draining
    );
    let radius = ring.radius
        * if is_square && ring.radius > 12.0 {
            0.9
        } else {
            1.0
        };
    draw_body(
        pen,
        ring,
        (at, radius),
        card.shape,
        card.group.map_or(0, slot),
        &name,
    );
    if let Some((permille, tone)) = card.arc {
        let (radius, width) = (timer_radius(ring, card.shape), timer_width(ring));
        pen.arc(
            Stroke::solid(pen.palette().hairline, width),
            at,
            radius,
            1.0,
        );
        pen.arc(
            Stroke::solid(color(pen, tone), width),
            at,
            radius,
            share(permille),
        );
        for mark in card.marks.into_iter().flat_map(<[u32; 2]>::from) {
            let (sin, cos) = (TAU * share(mark)).sin_cos();
            let [from, to] = [-width, width].map(|by| at.moved(Point::new(sin, -cos), radius + by));
            pen.line(Stroke::solid(pen.palette().text, 1.0), from, to);
        }
    }
}

/// Draws the rows as a block, as close to the node as the card's area allows.
fn draw_rows(pen: &mut Pen<'_>, ring: &Ring, place: &Place, rows: &[Row]) {
    if ring.density == Density::Silent {
        return;
    }
    let area = ring.label_box(place);
    let rows = || rows.iter().filter(|row| !row.is_empty());
    let width = rows().map(|row| card::width(row)).fold(0.0, f64::max);
    let height = ROW * real(rows().count() as u64);
    let left = (place.at.x - width / 2.0)
        .min(area.right() - width)
        .max(area.x);
    let top = (place.at.y - height / 2.0)
        .min(area.bottom() - height)
        .max(area.y);
    for (index, row) in (0..).zip(rows()) {
        draw_row(pen, row, Point::new(left, top + ROW * (real(index) + 0.5)));
    }
}

/// `at` is the middle of the row's left edge.
fn draw_row(pen: &mut Pen<'_>, row: &[Piece], mut at: Point) {
    // Links and the border of a partition pass behind the row.
    let behind = Rect::new(at.x, at.y - ROW / 2.0, card::width(row), ROW);
    pen.fill_rect(behind, pen.palette().page);
    for piece in row {
        let area = Rect::new(at.x, at.y - CHIP / 2.0, piece.width(), CHIP);
        let baseline = Point::new(at.x, at.y + BASELINE);
        match piece {
            Piece::Text(words, tone) => {
                pen.haloed(
                    Font::Small,
                    Align::Start,
                    color(pen, *tone),
                    baseline,
                    words,
                );
            }
            Piece::Column(words, _) => {
                pen.haloed(
                    Font::Small,
                    Align::Start,
                    pen.palette().caption,
                    baseline,
                    words,
                );
            }
            Piece::Badge(group) => {
                let ink = pen.palette().term(slot(*group));
                let middle = Point::new(at.x + area.width / 2.0, baseline.y);
                pen.fill_rect(area, ink.fill);
                pen.text(
                    Font::Inside,
                    Align::Middle,
                    ink.text,
                    middle,
                    &card::letter(*group),
                );
            }
            Piece::Chip(name, chip) => draw_chip(pen, area, name, *chip),
            Piece::Pips(pips) => draw_pips(pen, at, pips),
            Piece::Gauge(gauge) => draw_gauge(pen, at, gauge),
        }
        at.x = area.right() + GAP;
    }
}

fn draw_chip(pen: &mut Pen<'_>, area: Rect, name: &str, chip: Chip) {
    let palette = pen.palette();
    let wash = |color| palette.surface.mix(color, 0.16);
    let (fill, edge, ink) = match chip {
        Chip::Element => (palette.surface, palette.caption, palette.text),
        Chip::Merged => (wash(palette.accent), palette.accent, palette.accent),
        Chip::Tombstone => (palette.page, palette.caption, palette.second),
        Chip::Safe | Chip::Success => (wash(palette.ok), palette.ok, palette.ok),
        Chip::Delta => (palette.accent, palette.accent, palette.on_accent),
    };
    let edge = match chip {
        Chip::Tombstone => Stroke::solid(edge, 1.0).dashed(Dash::Short),
        Chip::Merged => Stroke::solid(edge, 2.0),
        _ => Stroke::solid(edge, 1.0),
    };
    pen.fill_rect(area, fill);
    pen.stroke_rect(area, edge);
    let (left, middle) = (area.x + PADDING, area.y + CHIP / 2.0);
    let mut right = area.right() - PADDING;
    pen.text(
        Font::Mono,
        Align::Start,
        ink,
        Point::new(left, middle + BASELINE),
        name,
    );
    if matches!(chip, Chip::Safe | Chip::Success) {
        let corner = Point::new(right - 5.0, middle + 3.0);
        let stroke = Stroke::solid(ink, 1.5);
        pen.round_line(stroke, Point::new(right - 7.5, middle + 0.5), corner);
        pen.round_line(stroke, corner, Point::new(right, middle - 3.0));
        right -= TICK;
    }
    if matches!(chip, Chip::Tombstone | Chip::Safe) {
        let y = middle + 0.5;
        pen.line(
            Stroke::solid(ink, 1.0),
            Point::new(left, y),
            Point::new(right, y),
        );
    }
}

fn draw_pips(pen: &mut Pen<'_>, at: Point, pips: &[bool]) {
    let palette = pen.palette();
    for (index, is_filled) in (0..).zip(pips) {
        let center = Point::new(at.x + PIP * (real(index) + 0.5), at.y);
        if *is_filled {
            pen.fill_circle(center, 3.5, palette.ok);
        } else {
            pen.arc(Stroke::solid(palette.warn, 1.25), center, 3.0, 1.0);
        }
    }
}

fn draw_gauge(pen: &mut Pen<'_>, at: Point, gauge: &Gauge) {
    let palette = pen.palette();
    let bar = |permille| Rect::new(at.x, at.y - 3.0, gauge.width * share(permille), 6.0);
    pen.fill_rect(bar(1_000), palette.hairline);
    pen.fill_rect(bar(gauge.fill), color(pen, gauge.tone));
    for mark in gauge.marks.into_iter().flat_map(<[u32; 2]>::from) {
        let x = bar(mark).right();
        pen.fill_rect(Rect::new(x - 1.5, at.y - 3.0, 3.0, 6.0), palette.page);
        pen.fill_rect(Rect::new(x - 0.5, at.y - 6.0, 1.0, 12.0), palette.text);
    }
}

/// The deliveries that are shown, each with its way.
fn trips<'a>(
    ring: &'a Ring,
    deliveries: &'a [Delivery],
) -> impl Iterator<Item = (&'a Delivery, Trip)> {
    let shown = deliveries.iter().take(MOST_DELIVERIES);
    shown.filter_map(|it| Some((it, Trip::between(ring, it.from, it.to)?)))
}

/// Where the head of an arrow begins.
fn arrow_base(trip: &Trip) -> Point {
    trip.at(1.0).moved(trip.direction, -12.0)
}

fn draw_arrow(pen: &mut Pen<'_>, trip: &Trip) {
    let (accent, base) = (pen.palette().accent, arrow_base(trip));
    let [left, right] = [-4.0, 4.0].map(|side| base.moved(trip.direction.right(), side));
    pen.line(Stroke::solid(accent, 1.5), trip.start, base);
    pen.fill_polygon(&[base.moved(trip.direction, 8.0), left, right], accent);
}

/// The label of a delta that has just been merged.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::stage) struct DeltaLabel {
    pub(super) area: Rect,
    text: String,
}

/// Gives each delivery's label the free place nearest to the receiver.
pub(super) fn place_labels(ring: &Ring, deliveries: &[Delivery]) -> Vec<DeltaLabel> {
    let mut taken = obstacles(ring);
    taken.extend(trips(ring, deliveries).map(|(_, trip)| Rect::around(arrow_base(&trip), 6.0)));
    let place = |(delivery, trip): (&Delivery, Trip)| {
        let along = (2..=8).rev().map(|tenths| trip.at(real(tenths) / 10.0));
        let area = claim(&mut taken, &trip, &along, &delivery.label, |_| true)?;
        let text = delivery.label.clone();
        Some(DeltaLabel { area, text })
    };
    trips(ring, deliveries).filter_map(place).collect()
}

/// Draws the labels of the deltas that have arrived, and fits those of the deltas in flight around them.
pub(in crate::stage) fn draw_delta_labels(
    pen: &mut Pen<'_>,
    ring: &Ring,
    arrived: &[DeltaLabel],
    in_flight: &[(Trip, Point, &str)],
) {
    let extent = pen.extent();
    let stage = Rect::new(0.0, 0.0, extent.width, extent.height);
    let mut taken = obstacles(ring);
    for label in arrived {
        taken.push(label.area);
        draw_chip(pen, label.area, &label.text, Chip::Delta);
    }
    for (trip, at, label) in in_flight {
        let along = SHIFTS.into_iter().map(|by| at.moved(trip.direction, by));
        if let Some(area) = claim(&mut taken, trip, &along, label, |area| stage.contains(area)) {
            draw_chip(pen, area, label, Chip::Delta);
        }
    }
}

/// The nodes, their cards and the headline.
fn obstacles(ring: &Ring) -> Vec<Rect> {
    let places = ring.places.iter();
    let nodes =
        places.flat_map(|place| [Rect::around(place.at, ring.reach()), ring.label_box(place)]);
    nodes.chain(ring.headline).collect()
}

/// Takes the first free area for a label: at one of the points `along` its way, or else beside one.
fn claim(
    taken: &mut Vec<Rect>,
    trip: &Trip,
    along: &(impl Iterator<Item = Point> + Clone),
    label: &str,
    is_allowed: impl Fn(Rect) -> bool,
) -> Option<Rect> {
    let beside = |by| {
        along
            .clone()
            .map(move |at| at.moved(trip.direction.right(), by))
    };
    let mut areas = ASIDE
        .into_iter()
        .flat_map(beside)
        .map(|at| delta_area(at, label));
    let area =
        areas.find(|area| is_allowed(*area) && !taken.iter().any(|other| other.overlaps(*area)))?;
    taken.push(area);
    Some(area)
}

fn delta_area(center: Point, label: &str) -> Rect {
    let width = Piece::Chip(label.to_owned(), Chip::Delta).width();
    Rect::new(center.x - width / 2.0, center.y - CHIP / 2.0, width, CHIP)
}

/// Groups borrow the colours of terms, which no subject but Elections shows.
const fn slot(group: usize) -> u64 {
    group as u64 + 1
}

fn share(permille: u32) -> f64 {
    f64::from(permille.min(1_000)) / 1_000.0
}

fn color(pen: &Pen<'_>, tone: Tone) -> Color {
    let palette = pen.palette();
    match tone {
        Tone::Plain => palette.second,
        Tone::Accent => palette.accent,
        Tone::Good => palette.ok,
        Tone::Warning => palette.warn,
    }
}
