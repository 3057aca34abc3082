//! Seeded loads of several days.
//!
//! A load combines some of these: a daily cycle, a nightly job, lasting steps, ramps, bursts, a random walk and noise.
//! Times are in minutes, and loads in fully used nodes.

use std::f64::consts::TAU;

use quorate::Random;

pub(crate) const DAY: u32 = 1_440;

/// The load of each minute, and a description of its parts.
#[derive(Clone, Debug)]
pub(crate) struct Load {
    pub(crate) rows: Vec<f64>,
    pub(crate) parts: Vec<String>,
}

impl Load {
    /// Returns ten days of a service of 2 to 30 nodes.
    pub(crate) fn generate(seed: u64) -> Self {
        Self::sized(seed, 10, 30.0)
    }

    pub(crate) fn sized(seed: u64, days: u32, largest_base: f64) -> Self {
        let dice = &mut Dice(Random::new(seed));
        let base = dice.factor(2.0, largest_base);
        let mut load = Self {
            rows: vec![base; (days * DAY) as usize],
            parts: vec![format!("{base:.0} nodes")],
        };
        let parts: [(u32, Part); 7] = [
            (700, Self::cycle),
            (500, Self::nightly_job),
            (350, Self::steps),
            (300, Self::ramps),
            (350, Self::bursts),
            (250, Self::walk),
            (650, Self::noise),
        ];
        for (permille, add) in parts {
            if dice.0.chance(permille) {
                let description = add(&mut load, dice);
                load.parts.push(description);
            }
        }
        load
    }

    /// Returns `count` minutes with the given loads.
    pub(crate) fn of(count: u32, load: impl FnMut(u32) -> f64) -> Self {
        Self {
            rows: (0..count).map(load).collect(),
            parts: Vec::new(),
        }
    }

    pub(crate) fn peak(&self) -> f64 {
        self.rows.iter().copied().fold(0.0, f64::max)
    }

    fn minutes(&self) -> u32 {
        u32::try_from(self.rows.len()).unwrap()
    }

    fn multiply(&mut self, mut factor: impl FnMut(u32) -> f64) {
        for (minute, row) in (0..).zip(&mut self.rows) {
            *row *= factor(minute).max(0.0);
        }
    }

    fn cycle(&mut self, dice: &mut Dice) -> String {
        let (depth, phase) = (dice.between(0.1, 0.8), dice.between(0.0, TAU));
        self.multiply(|minute| {
            1.0 + depth * (phase + TAU * f64::from(minute) / f64::from(DAY)).sin()
        });
        format!("cycle of ±{:.0}%", 100.0 * depth)
    }

    fn nightly_job(&mut self, dice: &mut Dice) -> String {
        let (size, length) = (dice.factor(2.0, 25.0), dice.whole(10, 120));
        let usual_start = dice.whole(90, 300);
        let jitter = [0, 0, 3, 15][dice.0.index(4)];
        let (moved_start, movement) = [
            (usual_start, ""),
            (usual_start - 60, ", moves an hour earlier"),
            (usual_start + 60, ", moves an hour later"),
        ][dice.0.index(3)];
        let days = self.minutes() / DAY;
        let day_of_move = dice.whole(3, days - 1);
        for day in 0..days {
            let planned = if day < day_of_move {
                usual_start
            } else {
                moved_start
            };
            let start = day * DAY + planned + dice.whole(0, 2 * jitter) - jitter;
            for row in &mut self.rows[start as usize..][..length as usize] {
                *row *= size;
            }
        }
        format!("job of {size:.0}× for {length} min, ±{jitter} min{movement}")
    }

    fn steps(&mut self, dice: &mut Dice) -> String {
        let length = self.minutes();
        let steps = (0..dice.whole(1, 2)).map(|_| {
            let (start, size) = (dice.whole(DAY, length - DAY), dice.factor(0.05, 4.0));
            self.multiply(|minute| if minute < start { 1.0 } else { size });
            format!("{size:.2}×")
        });
        format!("steps of {}", steps.collect::<Vec<_>>().join(" and "))
    }

    /// Adds linear rises, each of which stays for a while and then falls as fast.
    fn ramps(&mut self, dice: &mut Dice) -> String {
        let (count, size) = (dice.whole(1, 4), dice.factor(1.5, 5.0));
        let (rise, length) = (dice.whole(10, 240), self.minutes());
        for part in 0..count {
            let start = (part * length + dice.whole(0, length / 2)) / count;
            let end = start + 2 * rise + dice.whole(0, 360);
            self.multiply(|minute| {
                let inside = minute.saturating_sub(start).min(end.saturating_sub(minute));
                1.0 + (size - 1.0) * f64::from(inside.min(rise)) / f64::from(rise)
            });
        }
        format!("{count} ramps to {size:.1}× in {rise} min")
    }

    fn bursts(&mut self, dice: &mut Dice) -> String {
        let (count, largest) = (dice.whole(2, 40), dice.factor(1.5, 6.0));
        let calm = self.rows.clone();
        for _ in 0..count {
            let (start, size) = (
                dice.whole(0, self.minutes() - 30),
                dice.factor(1.3, largest),
            );
            for minute in start..start + dice.whole(1, 20) {
                self.rows[minute as usize] = size * calm[minute as usize];
            }
        }
        format!("{count} bursts of up to {largest:.1}×")
    }

    fn walk(&mut self, dice: &mut Dice) -> String {
        let (pace, mut level) = (dice.factor(0.002, 0.02), 1.0_f64);
        self.multiply(|_| {
            level = (level * (1.0 + pace * dice.normal())).clamp(0.3, 3.0);
            level
        });
        format!("walk of {:.1}% a minute", 100.0 * pace)
    }

    fn noise(&mut self, dice: &mut Dice) -> String {
        let deviation = dice.between(0.0, 0.15);
        self.multiply(|_| 1.0 + deviation * dice.normal());
        format!("{:.0}% noise", 100.0 * deviation)
    }
}

/// Adds one part to a load, and describes it.
type Part = fn(&mut Load, &mut Dice) -> String;

/// Draws numbers from a seeded generator.
pub(crate) struct Dice(pub(crate) Random);

impl Dice {
    /// Returns a whole number from `low` to `high`.
    pub(crate) fn whole(&mut self, low: u32, high: u32) -> u32 {
        low + u32::try_from(self.0.below((high - low + 1).into())).unwrap()
    }

    pub(crate) fn between(&mut self, low: f64, high: f64) -> f64 {
        low + (high - low) * f64::from(self.whole(0, 1_000_000)) / 1e6
    }

    /// Returns a number whose logarithm is evenly distributed.
    pub(crate) fn factor(&mut self, low: f64, high: f64) -> f64 {
        self.between(low.ln(), high.ln()).exp()
    }

    /// Returns a nearly normal number with a standard deviation of 1.
    pub(crate) fn normal(&mut self) -> f64 {
        (0..3).map(|_| self.between(-1.0, 1.0)).sum()
    }
}
