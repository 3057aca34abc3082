//! Drawing into an SVG file.
//!
//! It keeps to what slide programs and editors read: attributes and no style sheet, colours of six digits with
//! their opacity beside them, and text as text.

use core::f64::consts::TAU;
use core::fmt::{self, Display, Write as _};

use super::output::{Caps, Output, Text};
use super::{Align, Color, Extent, Palette, Point, Rect, Stroke};

/// The elements of one canvas.
#[derive(Debug)]
pub struct Svg<'a> {
    palette: &'a Palette,
    /// Sets the ids of this canvas apart from those of others, also in a page that has several of these files.
    name: &'a str,
    elements: String,
    path: String,
}

/// A whole file of this size in pixels, with `layers` in their order.
pub fn document(width: f64, height: f64, title: &str, paper: Color, layers: &str) -> String {
    let (width, height) = (Number(width), Number(height));
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         viewBox=\"0 0 {width} {height}\" fill=\"none\" stroke-linejoin=\"round\" xml:space=\"preserve\">\n\
         <title>{}</title>\n<rect width=\"{width}\" height=\"{height}\"{}/>\n{layers}</svg>\n",
        Escaped(title),
        Paint("fill", paper),
    )
}

impl<'a> Svg<'a> {
    /// An empty canvas of this extent, with its corner at a pixel of the file.
    pub fn new(palette: &'a Palette, name: &'a str, corner: Point, extent: Extent) -> Self {
        let mut svg = Self {
            palette,
            name,
            elements: String::new(),
            path: String::new(),
        };
        svg.add(format_args!(
            "<g transform=\"translate({}) scale({})\">",
            Pair(corner),
            extent.unit
        ));
        svg.outline(Rect::new(0.0, 0.0, extent.width, extent.height));
        svg.clip();
        svg
    }

    /// All that was drawn.
    pub fn finish(mut self) -> String {
        self.restore();
        self.restore();
        self.elements
    }

    fn add(&mut self, element: fmt::Arguments<'_>) {
        let _infallible = writeln!(self.elements, "{element}");
    }

    fn add_path(&mut self, attributes: fmt::Arguments<'_>) {
        let _infallible = writeln!(self.elements, "<path d=\"{}\"{attributes}/>", self.path);
    }

    fn go(&mut self, how: &str, to: Point) {
        let _infallible = write!(self.path, "{how}{}", Pair(to));
    }

    fn outline(&mut self, rect: Rect) {
        self.begin();
        for (how, corner) in ["M", "L", "L", "L"].into_iter().zip(rect.corners()) {
            self.go(how, corner);
        }
        self.close();
    }

    fn write(&mut self, text: Text<'_>, paint: &dyn Display) {
        // As a canvas takes it: weight, size, families.
        let mut font = self.palette.font(text.font).splitn(3, ' ');
        let [weight, size, families] = [(); 3].map(|()| font.next().unwrap_or_default());
        let anchor = match text.align {
            Align::Start => "start",
            Align::Middle => "middle",
            Align::End => "end",
        };
        self.add(format_args!(
            "<text x=\"{}\" y=\"{}\" text-anchor=\"{anchor}\" font-weight=\"{weight}\" font-size=\"{size}\" \
             font-family=\"{}\"{paint}>{}</text>",
            Number(text.at.x),
            Number(text.at.y),
            Escaped(families),
            Escaped(text.words),
        ));
    }
}

impl Output for Svg<'_> {
    fn begin(&mut self) {
        self.path.clear();
    }

    fn move_to(&mut self, to: Point) {
        self.go("M", to);
    }

    fn line_to(&mut self, to: Point) {
        self.go(if self.path.is_empty() { "M" } else { "L" }, to);
    }

    fn curve_to(&mut self, [a, b, to]: [Point; 3]) {
        self.go("C", a);
        self.go(" ", b);
        self.go(" ", to);
    }

    fn arc(&mut self, center: Point, radius: f64, from: f64, to: f64) {
        let on_circle = |angle: f64| center.moved(Point::new(angle.cos(), angle.sin()), radius);
        let to = if to < from { to + TAU } else { to };
        self.line_to(on_circle(from));
        // An arc of SVG is given by its ends. Those of a whole turn are one point, and of half a turn say little
        // about the centre once they are rounded.
        for third in [1.0, 2.0, 3.0] {
            self.go("A", Point::new(radius, radius));
            self.go(" 0 0 1 ", on_circle(from + (to - from) * third / 3.0));
        }
    }

    fn close(&mut self) {
        self.path.push('Z');
    }

    fn fill(&mut self, color: Color) {
        self.add_path(format_args!("{}", Paint("fill", color)));
    }

    fn stroke(&mut self, stroke: Stroke, caps: Caps) {
        self.add_path(format_args!("{}", Line(stroke, caps)));
    }

    fn fill_rect(&mut self, rect: Rect, color: Color) {
        let path = core::mem::take(&mut self.path);
        self.outline(rect);
        self.fill(color);
        self.path = path;
    }

    fn text(&mut self, text: Text<'_>) {
        if let Some(halo) = text.halo {
            self.write(text, &Line(halo, Caps::Flat));
        }
        self.write(text, &Paint("fill", text.color));
    }

    fn clip(&mut self) {
        let id = format!("{}-{}", self.name, self.elements.len());
        self.add(format_args!("<clipPath id=\"{id}\">"));
        self.add_path(format_args!(""));
        self.add(format_args!("</clipPath><g clip-path=\"url(#{id})\">"));
    }

    fn turn(&mut self, origin: Point, angle: f64) {
        self.add(format_args!(
            "<g transform=\"translate({}) rotate({})\">",
            Pair(origin),
            Number(angle.to_degrees())
        ));
    }

    fn restore(&mut self) {
        self.elements.push_str("</g>\n");
    }
}

/// To two decimals, by way of an integer, which is several times faster.
struct Number(f64);

impl Display for Number {
    #[expect(clippy::cast_possible_truncation, reason = "it saturates")]
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let hundredths = (self.0 * 100.0).round() as i32;
        let (sign, size) = (
            if hundredths < 0 { "-" } else { "" },
            hundredths.unsigned_abs(),
        );
        match size % 100 {
            0 => write!(f, "{sign}{}", size / 100),
            part => write!(f, "{sign}{}.{part:02}", size / 100),
        }
    }
}

struct Pair(Point);

impl Display for Pair {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", Number(self.0.x), Number(self.0.y))
    }
}

/// The attributes of a `fill` or a `stroke` of this colour.
struct Paint(&'static str, Color);

impl Display for Paint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (name, [red, green, blue, alpha]) = (self.0, self.1.channels());
        write!(f, " {name}=\"#{red:02x}{green:02x}{blue:02x}\"")?;
        if alpha < u8::MAX {
            let opacity = Number(f64::from(alpha) / f64::from(u8::MAX));
            write!(f, " {name}-opacity=\"{opacity}\"")?;
        }
        Ok(())
    }
}

/// The attributes of a line.
struct Line(Stroke, Caps);

impl Display for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Stroke { color, width, dash } = self.0;
        let (paint, width) = (Paint("stroke", color), Number(width));
        write!(f, "{paint} stroke-width=\"{width}\"")?;
        if let [line, gap] = *dash.pattern() {
            write!(f, " stroke-dasharray=\"{}\"", Pair(Point::new(line, gap)))?;
        }
        if self.1 == Caps::Round {
            f.write_str(" stroke-linecap=\"round\"")?;
        }
        Ok(())
    }
}

/// Text as XML has it, in an element or an attribute. Users name elements and runs.
struct Escaped<'a>(&'a str);

impl Display for Escaped<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.chars().try_for_each(|character| match character {
            '&' => f.write_str("&amp;"),
            '<' => f.write_str("&lt;"),
            '>' => f.write_str("&gt;"),
            '"' => f.write_str("&quot;"),
            // XML has no way to write most of these.
            '\0'..' ' | '\u{fffe}' | '\u{ffff}' => f.write_char(' '),
            _ => f.write_char(character),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_have_two_decimals_at_most() {
        let written = [3.0, 0.054, -0.5, -0.001, 12.999, f64::NAN].map(|it| Number(it).to_string());
        assert_eq!(written, ["3", "0.05", "-0.50", "0", "13", "0"]);
    }

    #[test]
    fn no_name_breaks_the_file() {
        let written = Escaped("<a> & \"ü\"\u{1}\u{ffff}").to_string();
        assert_eq!(written, "&lt;a&gt; &amp; &quot;ü&quot;  ");
    }

    #[test]
    fn opacity_stands_beside_the_colour() {
        let red = Color::opaque(255, 0, 10);
        assert_eq!(Paint("fill", red).to_string(), r##" fill="#ff000a""##);
        assert_eq!(
            Paint("stroke", red.fade(0.25)).to_string(),
            r##" stroke="#ff000a" stroke-opacity="0.25""##
        );
    }
}
