//! The worker's entry point: the run that the page shows.

fn main() {
    quorate_engine::worker::start();
}
