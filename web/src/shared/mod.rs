//! The code that the dashboard, the laboratory and the workbench share.
//!
//! - [`connection`] talks to the engine, and [`work`] measures the time that a frame takes.
//! - [`address`], [`url`], [`moment`] and [`selection`] read and write links.
//! - [`preferences`] stores settings in the browser.
//! - [`masthead`], [`theme`] and [`icon`] are the common look. The style sheets are in `styles/`.
//! - [`canvas`] and [`width`] help to draw. [`download`] and [`drag`] handle files.

pub mod address;
pub mod canvas;
pub mod connection;
pub mod download;
pub mod drag;
pub mod icon;
pub mod masthead;
pub mod moment;
pub mod number_field;
pub mod preferences;
pub mod selection;
pub mod theme;
pub mod url;
pub mod width;
pub mod work;
