//! The runs that the laboratory offers, and the changes that the visitor can make to a scenario.

pub(super) mod chapters;
pub(super) mod experiments;
pub(super) mod first_look;
pub(super) mod load;
pub(super) mod migrations;
pub(super) mod policies;
pub(super) mod sizes;
pub(super) mod stock;
