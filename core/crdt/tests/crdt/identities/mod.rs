//! One saved state that goes on in several programs: under ids of their own nothing can go wrong, and
//! where an id was used twice, the next exchange says so and nothing is lost.

mod cases;
mod counters;
mod exchange;
mod formats;
mod sessions;
mod twins;
