//! Reads the page's colours and fonts from the style sheet, for use on a canvas.
//!
//! Each colour token (a CSS custom property) has a light and a dark value, and the browser chooses one. A canvas cannot
//! use `var(--ink)`, and the raw text of the property contains both values. So after each theme change, this module
//! applies each token to a hidden element and reads the computed value.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::{CssStyleDeclaration, HtmlElement};

use super::{Color, Font, Ink};

/// The colours of one Raft term.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct TermInk {
    /// The full colour.
    pub fill: Color,
    /// Text on top of `fill`.
    pub text: Color,
    /// Lines: `fill` mixed with 32% black in the light theme, and `fill` itself in the dark theme.
    pub line: Color,
    /// A pale fill: the surface colour mixed with 24% of `fill`.
    pub wash: Color,
}

/// The tokens of the style sheet under the current theme.
#[derive(Clone, Debug, PartialEq)]
pub struct Palette {
    /// The background of the page and the stage.
    pub page: Color,
    /// The background of bars, panels and the timeline.
    pub surface: Color,
    /// A muted background, as of empty tracks.
    pub quiet: Color,
    /// Hairlines.
    pub hairline: Color,
    /// Structural lines, such as links and the future part of the timeline.
    pub structure: Color,
    /// Text.
    pub text: Color,
    /// Secondary text.
    pub second: Color,
    /// Captions.
    pub caption: Color,
    /// The selection, the focus and the current time.
    pub accent: Color,
    /// Text on the accent.
    pub on_accent: Color,
    /// Success.
    pub ok: Color,
    /// Warnings.
    pub warn: Color,
    /// Faults.
    pub bad: Color,
    terms: [TermInk; 8],
    fonts: [String; Font::COUNT],
}

impl Palette {
    /// Reads the tokens. `None` without a document to read them from.
    ///
    /// It costs one style recalculation and about thirty calls into the browser, so call it once per theme change.
    pub fn read() -> Option<Self> {
        let probe = Probe::new()?;
        let surface = probe.color("--surface");
        let is_dark_theme = surface.lightness() < 0.5;
        let (dark_text, light_text) = (probe.color("--on-term"), probe.color("--on-term-7"));
        let text = probe.color("--ink");
        let terms = core::array::from_fn(|slot| {
            let fill = probe.color(&format!("--term-{slot}"));
            TermInk {
                fill,
                text: match slot {
                    // The fills of slots 0 and 7 need text colours of their own.
                    0 => text,
                    7 => light_text,
                    _ => dark_text,
                },
                line: if is_dark_theme {
                    fill
                } else {
                    fill.mix(Color::BLACK, 0.32)
                },
                wash: surface.mix(fill, 0.24),
            }
        });
        let (ui, mono) = (probe.family("--font-ui"), probe.family("--font-mono"));
        Some(Self {
            page: probe.color("--bg"),
            surface,
            quiet: probe.color("--surface-2"),
            hairline: probe.color("--line"),
            structure: probe.color("--line-2"),
            text,
            second: probe.color("--ink-2"),
            caption: probe.color("--ink-3"),
            accent: probe.color("--accent"),
            on_accent: probe.color("--accent-ink"),
            ok: probe.color("--ok"),
            warn: probe.color("--warn"),
            bad: probe.color("--bad"),
            terms,
            fonts: Font::ALL.map(|font| font.css(&ui, &mono)),
        })
    }

    /// The colours of `term`; grey for term zero.
    pub fn term(&self, term: u64) -> &TermInk {
        &self.terms[term_slot(term)]
    }

    /// Returns a font as a value for the canvas's `font` property.
    pub(crate) fn font(&self, font: Font) -> &str {
        &self.fonts[font as usize]
    }

    /// Resolves `ink` to a colour, given the Raft term and the background colour `paper`.
    pub(crate) fn ink(&self, ink: Ink, term: u64, paper: Color) -> Option<Color> {
        let term = self.term(term);
        Some(match ink {
            Ink::None => return None,
            Ink::Term => term.fill,
            Ink::TermLine => term.line,
            Ink::TermWash => term.wash,
            Ink::Paper => paper,
            Ink::Quiet => self.quiet,
            Ink::Text => self.text,
            Ink::Second => self.second,
            Ink::Caption => self.caption,
            Ink::Hairline => self.hairline,
            Ink::Accent => self.accent,
            Ink::Warn => self.warn,
            Ink::Bad => self.bad,
        })
    }
}

/// The palette, read again whenever `epoch` changes.
pub fn use_palette(epoch: RwSignal<u32>) -> Memo<Option<Palette>> {
    Memo::new(move |_| {
        epoch.track();
        Palette::read()
    })
}

/// Returns the index of a term's colour. Term 0 has index 0, and later terms cycle through 1 to 7.
pub fn term_slot(term: u64) -> usize {
    match term.checked_sub(1) {
        None => 0,
        Some(earlier_terms) => usize::from(u8::try_from(earlier_terms % 7).unwrap_or(0)) + 1,
    }
}

/// A hidden element that is used to resolve tokens. It is removed when dropped.
struct Probe {
    element: HtmlElement,
    computed: CssStyleDeclaration,
}

impl Probe {
    fn new() -> Option<Self> {
        let document = document();
        let element: HtmlElement = document.create_element("span").ok()?.dyn_into().ok()?;
        element.set_hidden(true);
        document.body()?.append_child(&element).ok()?;
        let computed = web_sys::window()?.get_computed_style(&element).ok()??;
        Some(Self { element, computed })
    }

    /// Sets `property` to `var(token)`, and returns its computed value.
    fn resolve(&self, property: &str, token: &str) -> String {
        // If the browser rejects the value, the inherited one applies, which still gives readable text.
        let _refused = self
            .element
            .style()
            .set_property(property, &format!("var({token})"));
        self.computed
            .get_property_value(property)
            .unwrap_or_default()
    }

    fn color(&self, token: &str) -> Color {
        Color::parse(&self.resolve("color", token)).unwrap_or_default()
    }

    fn family(&self, token: &str) -> String {
        self.resolve("font-family", token)
    }
}

impl Drop for Probe {
    fn drop(&mut self) {
        self.element.remove();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terms_take_seven_colours_in_turn() {
        assert_eq!(
            [0, 1, 2, 7, 8, 14, 15].map(term_slot),
            [0, 1, 2, 7, 1, 7, 1]
        );
    }
}
