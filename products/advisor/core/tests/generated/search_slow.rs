//! Searches for the worst case of the default strategy, by hill climbing over the generator.

use quorate::Random;
use quorate_testing::scaled;

use super::peer::{Case, Ratios};
use super::platform::Platform;

/// Changes the load or one part of the platform at a time, and keeps each change that raises `ratio`.
fn climb(name: &str, start: u64, ratio: fn(&Ratios) -> f64) -> f64 {
    let random = &mut Random::new(start);
    let (mut load, mut genes) = (start, Platform::genes(start));
    let mut worst = 0.0;
    for step in 0..scaled(100) {
        let (mut other_load, mut other_genes) = (load, genes);
        match random.index(genes.len() + 3) {
            _ if step == 0 => {}
            part if part < genes.len() => other_genes[part] = random.next_u64(),
            _ => other_load = random.next_u64(),
        }
        let case = Case::draw(other_load, other_genes);
        let value = ratio(&case.ratios(case.own(), &case.hpas()));
        if value > worst {
            (load, genes, worst) = (other_load, other_genes, value);
        }
    }
    let Case { load, platform } = Case::draw(load, genes);
    println!("{name}: {worst:.2} with {:?} on {platform:?}", load.parts);
    worst
}

/// Each search starts from one of the benchmark's worst cases.
#[test]
fn no_search_finds_a_runaway() {
    assert!(climb("cost", 1_130, |it| it.cost) <= 2.0);
    assert!(climb("largest fleet", 1_096, |it| it.fleet) <= 16.0);
    assert!(climb("overload", 1_180, |it| it.overload) <= 5.0);
}
