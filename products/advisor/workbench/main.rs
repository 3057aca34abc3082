//! The Scaling workbench: replays a user's traffic under their autoscaler and others, and advises on its settings.
//!
//! One WebAssembly module runs twice. The [`page`] owns the [`settings`] and draws. The [`worker`] holds the
//! files, and computes what the settings name. They exchange the messages of [`protocol`].

#![allow(
    unreachable_pub,
    reason = "`#[component]` generates public types beside private functions"
)]
#![allow(
    clippy::cast_precision_loss,
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "scores are integers; floats are only for sliders, coordinates and display"
)]
#![allow(
    clippy::large_types_passed_by_value,
    reason = "`State` is a set of signal handles, which every closure of a view must own"
)]

mod intake;
mod link;
mod page;
mod parameters;
mod protocol;
mod samples;
mod settings;
mod source;
mod text;
mod wire;
mod worker;

fn main() {
    if web_sys::window().is_some() {
        page::start();
    } else {
        worker::start();
    }
}
