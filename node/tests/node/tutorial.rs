//! The guide shows the example program, which Cargo compiles with the tests.

use std::fs;

#[test]
fn the_guide_shows_the_example_in_under_sixty_lines() {
    let example = fs::read_to_string("examples/kv.rs").unwrap();
    let guide = fs::read_to_string("../docs/guides/replicated-service.md").unwrap();
    assert!(guide.contains(&example));
    assert!(example.lines().count() < 60);
}
