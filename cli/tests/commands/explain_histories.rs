//! `quorate explain` on generated histories of a Raft group with wrong clocks, against what really happened.

use std::collections::BTreeMap;

use quorate::Random;
use quorate_testing::sweep;
use serde_json::{Value, json};

use crate::explain::{event, explain};

const CAUSES: [&str; 3] = [
    "leader_disconnected",
    "election_timeout",
    "leadership_offered",
];

/// A group, its logs, and the truth. Times are milliseconds after noon.
struct History {
    random: Random,
    /// How far each node's clock is ahead.
    skews: BTreeMap<u64, i64>,
    logs: BTreeMap<u64, String>,
    now: i64,
    term: u64,
    leader: u64,
    /// What happened when, as the start of the line that must say so.
    facts: Vec<(i64, String)>,
    /// The winner, the cause and the time without a leader.
    elections: Vec<(u64, &'static str, i64)>,
}

impl History {
    fn new(seed: u64) -> Self {
        let mut random = Random::new(seed);
        let size = 3 + random.below(3);
        let mut history = Self {
            random,
            skews: BTreeMap::new(),
            logs: BTreeMap::new(),
            now: 0,
            term: 1,
            leader: 1,
            facts: Vec::new(),
            elections: Vec::new(),
        };
        let largest = [1, 400, 20_000, 3_000_000][history.random.index(4)];
        for node in 1..=size {
            let skew = history.between(-largest, largest);
            history.skews.insert(node, skew);
        }
        history
    }

    fn between(&mut self, low: i64, high: i64) -> i64 {
        low + self.random.below(low.abs_diff(high)).cast_signed()
    }

    fn nodes_but(&self, absent: u64) -> Vec<u64> {
        self.skews
            .keys()
            .copied()
            .filter(|it| *it != absent)
            .collect()
    }

    fn node_but(&mut self, absent: u64) -> u64 {
        let nodes = self.nodes_but(absent);
        nodes[self.random.index(nodes.len())]
    }

    fn report(&mut self, at: i64, node: u64, kind: &str, mut fields: Value) {
        fields["term"] = self.term.into();
        let line = event(at + self.skews[&node], node, kind, &fields);
        *self.logs.entry(node).or_default() += &line;
    }

    /// The leader is lost now, and all nodes but `absent` see the election.
    fn elect(&mut self, cause: &'static str, absent: u64) {
        let (old, gap) = (self.leader, 100 * self.between(1, 20));
        self.leader = self.node_but(old);
        self.term += 1 + self.random.below(2);
        let message = format!("n{} leads term {}.", self.leader, self.term);
        for node in self.nodes_but(absent) {
            let (reason, wait) = if node == self.leader {
                (cause, gap)
            } else {
                ("leader_heard", gap + self.between(0, 50))
            };
            let fields = json!({
                "leader": self.leader, "peer": old, "reason": reason,
                "duration_micros": wait * 1_000, "message": message,
            });
            self.report(self.now + wait, node, "leader", fields);
        }
        self.facts.push((self.now + gap, message));
        self.elections.push((self.leader, cause, gap));
    }

    /// A node stops answering now. Returns it.
    fn lose_node(&mut self) -> u64 {
        let lost = self.node_but(0);
        self.facts
            .push((self.now, format!("n{lost} stopped answering")));
        if lost == self.leader {
            let cause = CAUSES[self.random.index(2)];
            self.elect(cause, lost);
        }
        for node in self.nodes_but(lost) {
            let at = self.now + 5_000 + self.between(-100, 0);
            let fields = json!({"peer": lost, "duration_micros": 5_000_000});
            self.report(at, node, "peer_down", fields);
        }
        lost
    }

    fn outage(&mut self) {
        let (old, lost) = (self.leader, self.lose_node());
        let length = self.between(6_000, 90_000);
        self.now += length;
        self.facts.push((self.now, format!("n{lost} is back")));
        for node in self.nodes_but(lost) {
            let fields = json!({"peer": lost, "duration_micros": length * 1_000, "ago_micros": 0});
            self.report(self.now, node, "peer_up", fields);
        }
        if lost == old {
            // It learns of its successor late, which must not be mistaken for a clock that is ahead.
            let fields =
                json!({"leader": self.leader, "peer": old, "duration_micros": length * 1_000});
            self.report(self.now, lost, "leader", fields);
        }
    }

    fn snapshot(&mut self) {
        let node = self.node_but(0);
        let message = format!("n{node} took snapshot {} in term {}.", self.now, self.term);
        self.report(
            self.now,
            node,
            "snapshot_taken",
            json!({"message": message}),
        );
        self.facts.push((self.now, message));
    }

    fn episode(&mut self) {
        self.now += self.between(10_000, 120_000);
        match self.random.below(4) {
            0 => self.elect("leadership_offered", 0),
            1 => self.snapshot(),
            _ => self.outage(),
        }
    }

    fn explain(&self) -> String {
        explain(&self.logs.values().cloned().collect::<String>())
    }

    fn assert_causes(&self, report: &str, missing: u64) {
        let known = || self.elections.iter().filter(|it| it.0 != missing);
        let total = format!("\nElections: {}\n", self.elections.len());
        assert!(report.contains(&total), "{report}");
        let number_before = |text: &str| {
            let line = report.lines().find(|line| line.contains(text));
            line.map_or(0, |it| {
                it.split_whitespace().next().unwrap().parse().unwrap()
            })
        };
        for cause in CAUSES {
            let number = known().filter(|it| it.1 == cause).count();
            assert_eq!(number_before(cause), number, "{report}");
        }
        let unknown = self.elections.len() - known().count();
        assert_eq!(number_before("of unknown cause"), unknown, "{report}");
        let gap = match known().map(|it| it.2).sum() {
            0 => "at most".to_owned(),
            millis @ ..1_000 => format!("{millis} ms"),
            millis if millis % 1_000 == 0 => format!("{} s", millis / 1_000),
            millis => format!("{}.{} s", millis / 1_000, millis % 1_000 / 100),
        };
        let time = format!("Time without a leader: {gap} ");
        assert!(report.contains(&time), "{time}\n{report}");
    }
}

/// Returns the time and the text of each line of the timeline.
fn timeline(report: &str) -> Vec<(i64, &str)> {
    let lines = report.lines().skip(1).take_while(|line| !line.is_empty());
    let lines = lines.map(|line| {
        let part = |from: usize, to: usize| line[from..to].parse::<i64>().unwrap();
        let seconds = (part(0, 2) - 12) * 3_600 + part(3, 5) * 60 + part(6, 8);
        (seconds * 1_000 + part(9, 10) * 100, &line[12..])
    });
    lines.collect()
}

#[test]
fn with_constant_skew_each_fact_has_one_line_at_its_time_by_one_clock() {
    sweep(1_000, |seed| {
        let mut history = History::new(seed);
        history.elect("leadership_offered", 0);
        (0..12).for_each(|_| history.episode());
        history.now += 10_000;
        let dead = history.random.chance(500).then(|| history.lose_node());
        let report = history.explain();

        let mut lines = timeline(&report);
        assert_eq!(lines.len(), history.facts.len(), "{report}");
        let shift = lines[0].0 - history.facts[0].0;
        // Clocks within a second of the median stay as they are, so two may differ by twice that.
        let is_near = |one: i64, other: i64| (one - other).abs() <= 2_300;
        assert!(history.skews.values().any(|it| is_near(*it, shift)));
        assert!(lines.is_sorted_by(|one, next| one.0 < next.0 || is_near(one.0, next.0)));
        for (at, text) in &history.facts {
            let position = lines.iter().position(|line| line.1.starts_with(text));
            let (shown, _) = lines.remove(position.expect(&report));
            assert!(is_near(shown, at + shift), "{text} at {at}\n{report}");
        }

        let skews = || history.skews.values();
        let spread = skews().max().unwrap() - skews().min().unwrap();
        let has_note = report.contains("The clocks disagree");
        assert!(has_note || spread < 2_300, "{report}");
        assert!(!has_note || spread > 100, "{report}");
        history.assert_causes(&report, 0);
        let (_, wrong) = report.split_once("Still wrong").unwrap();
        assert_eq!(wrong.lines().count(), 1 + dead.iter().len(), "{report}");
        if let Some(dead) = dead {
            assert!(wrong.contains(&format!("n{dead} stopped answering")));
        }
    });
}

#[test]
fn with_drifting_clocks_and_a_missing_log_the_terms_give_the_order() {
    sweep(1_000, |seed| {
        let mut history = History::new(seed);
        history.elect("leadership_offered", 0);
        for _ in 0..12 {
            history.episode();
            let node = history.node_but(0);
            let drift = history.between(-4_000, 60_000);
            *history.skews.get_mut(&node).unwrap() += drift;
        }
        let missing = history.elections[0].0;
        history.logs.remove(&missing);
        let report = history.explain();

        history.assert_causes(&report, missing);
        assert!(report.contains(&format!("No log of n{missing} was")));
        assert!(report.ends_with("nothing that they show.\n"), "{report}");
        let lines = timeline(&report);
        let mut last_election = 0;
        for (_, text) in &lines {
            let Some((start, rest)) = text.split_once(" term ") else {
                continue;
            };
            let term: u64 = rest.split('.').next().unwrap().parse().unwrap();
            if start.ends_with("leads") {
                assert!(term > last_election, "{report}");
                last_election = term;
            } else {
                assert!(term <= last_election, "{text}\n{report}");
            }
        }
        let is_in_order = lines.is_sorted_by(|one, next| one.0 <= next.0 + 200);
        assert!(is_in_order || report.contains("ordered by their terms"));
    });
}
