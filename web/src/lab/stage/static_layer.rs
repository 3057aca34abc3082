//! Draws the static layer of the ring: the partition, the links, the nodes and their labels.

use super::division::{Border, Division};
use super::figure::{Figure, Remark, Tone};
use super::ring::{Density, Place, Ring};
use super::scene::{Link, LinkStyle, Scene};
use crate::shared::canvas::{Align, Dash, Font, GlyphKind, Mark, Pen, Point, Stroke};

/// A node with a larger radius than this gets thicker lines and more space around it.
const LARGE_NODE_RADIUS: f64 = 20.0;
/// A node with a larger radius than this has its name in the large font.
const LARGE_NAME_RADIUS: f64 = 16.0;

/// Draws `scene`. `over_links` is called to draw above the links, but below the nodes and their labels.
pub(super) fn draw(pen: &mut Pen<'_>, scene: &Scene, over_links: &dyn Fn(&mut Pen<'_>)) {
    let clear_labels = |pen: &mut Pen<'_>| {
        for place in &scene.ring.places {
            pen.fill_rect(scene.ring.label_box(place), pen.palette().page);
        }
    };
    if let Division::Border(border) = &scene.division {
        let edge = Stroke::solid(pen.palette().bad, 1.5).dashed(Dash::Border);
        let (from, to) = border.ends();
        pen.line(edge, border.origin, from);
        pen.line(edge, border.origin, to);
        clear_labels(pen);
    }
    draw_links(pen, scene);
    // At this density the labels lie inside the ring, so erase the links behind them.
    if scene.ring.density == Density::Narrow {
        clear_labels(pen);
    }
    over_links(pen);
    draw_division(pen, scene);
    // Erase the links around each node. During a partition, this would also erase the hatching.
    if scene.division == Division::None {
        let radius = scene.ring.radius;
        let is_large = radius > LARGE_NODE_RADIUS;
        let halo = radius + if is_large { 15.0 } else { 8.0 };
        for place in &scene.ring.places {
            pen.fill_circle(place.at, halo, pen.palette().page);
        }
    }
    for (figure, place) in scene.figures.iter().zip(&scene.ring.places) {
        draw_node(pen, figure, place, &scene.ring);
    }
    for (figure, place) in scene.figures.iter().zip(&scene.ring.places) {
        draw_label(pen, figure, place, scene.ring.density);
    }
    if let Division::Border(border) = &scene.division {
        draw_caption(pen, border);
    }
}

/// Hatches the smaller side of a border, or draws the hull around each side without a quorum.
fn draw_division(pen: &mut Pen<'_>, scene: &Scene) {
    let bad = pen.palette().bad;
    let hatched = |pen: &mut Pen<'_>, corners: &[Point]| {
        pen.fill_polygon(corners, bad.fade(0.045));
        pen.hatch(corners, 9.0, Stroke::solid(bad.fade(0.2), 0.75));
    };
    let edge = Stroke::solid(bad, 1.5).dashed(Dash::Border);
    match &scene.division {
        Division::None => {}
        Division::Border(border) => hatched(pen, &border.hatched()),
        Division::Hulls(hulls) => {
            for hull in hulls {
                hatched(pen, hull);
                pen.stroke_polygon(hull, edge);
            }
        }
    }
}

/// Writes the size of each side along the border, on that side of the line.
fn draw_caption(pen: &mut Pen<'_>, border: &Border) {
    let Some(at) = border.caption else { return };
    let (bad, caption) = (pen.palette().bad, pen.palette().caption);
    // Flip the direction if necessary, so that the text is never upside down.
    let along = if border.along.x < 0.0 {
        Point::new(-border.along.x, -border.along.y)
    } else {
        border.along
    };
    let minority_below = along.right().dot(border.beyond) > 0.0;
    let (minority_y, majority_y) = if minority_below {
        (17.0, -8.0)
    } else {
        (-8.0, 17.0)
    };
    pen.turned(at, along.angle(), |pen| {
        let middle = Align::Middle;
        pen.text_with_halo(
            Font::Small,
            middle,
            bad,
            Point::new(0.0, minority_y),
            &border.minority,
        );
        pen.text_with_halo(
            Font::Small,
            middle,
            caption,
            Point::new(0.0, majority_y),
            &border.majority,
        );
    });
}

fn draw_links(pen: &mut Pen<'_>, scene: &Scene) {
    let palette = pen.palette();
    let is_crowded = scene.ring.places.len() > 5;
    let healthy_color = palette.structure.fade(if is_crowded { 0.6 } else { 1.0 });
    let links_with = |style: LinkStyle| scene.links.iter().filter(move |link| link.style == style);
    let mut draw = |stroke: Stroke, styles: &[LinkStyle]| {
        pen.lines(stroke, |lines| {
            for link in styles.iter().flat_map(|style| links_with(*style)) {
                lines.add(link.a, link.b);
            }
        });
    };
    draw(Stroke::solid(healthy_color, 1.0), &[LinkStyle::Healthy]);
    draw(
        Stroke::solid(palette.structure, 1.0).dashed(Dash::Cut),
        &[LinkStyle::Partitioned, LinkStyle::Cut],
    );
    draw(
        Stroke::solid(palette.warn, 1.25).dashed(Dash::Lossy),
        &[LinkStyle::Lossy],
    );
    pen.lines(Stroke::solid(palette.bad, 1.75), |lines| {
        for link in links_with(LinkStyle::Cut) {
            for (from, to) in cut_bars(link) {
                lines.add(from, to);
            }
        }
    });
    if let Some((a, b)) = scene.selected_link {
        pen.line(Stroke::solid(palette.accent, 2.0), a, b);
    }
}

/// The end points of the two short bars across the middle of a cut link.
fn cut_bars(link: &Link) -> [(Point, Point); 2] {
    let direction = link.a.direction(link.b);
    let middle = link.a.towards(link.b, 0.5);
    let bar = |along: f64| {
        let at = middle.moved(direction, along);
        (
            at.moved(direction.right(), -6.0),
            at.moved(direction.right(), 6.0),
        )
    };
    [bar(-2.5), bar(2.5)]
}

/// The radius of the arc that shows a node's election timer. A diamond needs a wider arc than a circle.
pub(super) fn timer_radius(ring: &Ring, kind: GlyphKind) -> f64 {
    let is_diamond = matches!(kind, GlyphKind::Candidate | GlyphKind::PreCandidate);
    match (ring.radius > LARGE_NODE_RADIUS, is_diamond) {
        (true, true) => ring.radius + 13.0,
        (true, false) => ring.radius + 8.0,
        (false, true) => ring.radius * 1.26 + 2.5,
        (false, false) => ring.radius + if ring.radius < 9.0 { 2.5 } else { 4.0 },
    }
}

/// The line width of election timers.
pub(super) fn timer_width(ring: &Ring) -> f64 {
    if ring.radius > 14.0 { 3.0 } else { 2.0 }
}

/// Draws a node and the empty track of its election timer.
fn draw_node(pen: &mut Pen<'_>, figure: &Figure, place: &Place, ring: &Ring) {
    if figure.has_timer {
        let track = Stroke::solid(pen.palette().hairline, timer_width(ring));
        pen.arc(track, place.at, timer_radius(ring, figure.kind), 1.0);
    }
    draw_body(pen, ring, place.at, figure);
}

/// Draws a node's shape in the colours of its term, with its name inside.
fn draw_body(pen: &mut Pen<'_>, ring: &Ring, at: Point, figure: &Figure) {
    let Figure { kind, term, .. } = *figure;
    let name = figure.name.as_str();
    let radius = ring.radius;
    let palette = pen.palette();
    let body = Mark {
        weight: if radius > LARGE_NODE_RADIUS { 1.3 } else { 1.0 },
        ..Mark::new(at, radius, term)
    };
    if kind == GlyphKind::Crashed {
        pen.glyph_base(kind, body);
        let below = Point::new(at.x, at.y + radius * 0.36);
        pen.glyph(
            GlyphKind::Lost,
            Mark::new(below, (radius * 0.16).max(3.0), 0),
        );
    } else {
        pen.glyph(kind, body);
    }
    // A node that is too small for `n23` may still have room for `23`.
    let (name, font) = match radius {
        _ if ring.has_names() && radius > LARGE_NAME_RADIUS => (name, Font::Name),
        _ if ring.has_names() => (name, Font::SmallName),
        9.0.. => (name.trim_start_matches('n'), Font::Small),
        5.5.. if name.len() == 1 => (name, Font::Small),
        _ => return,
    };
    let (color, large_offset) = match kind {
        GlyphKind::Leader => (palette.term(term).text, 5.0),
        GlyphKind::Crashed => (palette.caption, 1.0),
        _ => (palette.text, 5.0),
    };
    let baseline_offset = if radius > LARGE_NAME_RADIUS {
        large_offset
    } else {
        large_offset - 1.0
    };
    pen.text(
        font,
        Align::Middle,
        color,
        Point::new(at.x, at.y + baseline_offset),
        name,
    );
}

/// Draws the text beside a node.
fn draw_label(pen: &mut Pen<'_>, figure: &Figure, place: &Place, density: Density) {
    let palette = pen.palette();
    let (at, align) = (place.label, place.align);
    let below = |offset: f64| Point::new(at.x, at.y + offset);
    let [first, second] = &figure.lines;
    match density {
        Density::Silent => {}
        Density::Stacked | Density::Full | Density::Brief => {
            pen.text_with_halo(Font::Role, align, palette.text, at, figure.title);
            pen.text_with_halo(Font::Meta, align, palette.second, below(16.0), first);
        }
        Density::Narrow | Density::Terse | Density::Bare => {
            pen.text_with_halo(Font::Small, align, palette.text, at, first);
            pen.text_with_halo(Font::Small, align, palette.caption, below(13.0), second);
        }
    }
    if let Some(Remark { text, tone }) = &figure.remark {
        let color = if *tone == Tone::Bad {
            palette.bad
        } else {
            palette.caption
        };
        pen.text_with_halo(Font::Small, align, color, below(32.0), text);
    }
}
