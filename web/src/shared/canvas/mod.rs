//! The drawing toolkit of the stage, the timeline and the legends.
//!
//! Everything that moves is drawn on a canvas. Drawings use these types instead of the canvas API:
//!
//! - [`Palette`] reads the colours from the style sheet, so that they follow a theme change.
//! - [`Sheet`] and [`Pen`] draw in sixteenths of a rem, so that drawings grow with the text on zoomed pages and large
//!   screens.
//! - [`GlyphKind`] defines each shape once, so that the canvas and its legend always match.

mod color;
mod context;
mod extent;
mod geometry;
pub mod glyph;
mod outline;
mod palette;
mod pen;
mod reduced;
mod style;
mod surface;

pub use color::Color;
pub use extent::{Extent, root_font_size, use_extent};
pub use geometry::{Point, Rect, column, progress, real};
pub use glyph::{Dash, Glyph, GlyphKind, Ink};
pub use palette::{Palette, TermInk, term_slot, use_palette};
pub use pen::{Lines, Pen};
pub use reduced::ReducedMotion;
pub use style::{Align, Font, Mark, Stroke};
pub use surface::Sheet;
