//! When alarms come and are repeated, and that none is lost while the host does not ask.

use quorate_base::Micros;
use quorate_replica::Alarm;

use super::cluster::Cluster;
use super::{YEAR, id, tag};

/// Runs in steps of a second, and returns the seconds in which node 0 has raised an alarm.
fn times_of_alarms(cluster: &mut Cluster, minutes: u64, each: fn(&mut Cluster)) -> Vec<u64> {
    let mut raised = Vec::new();
    for second in 0..60 * minutes {
        cluster.now = cluster.now + Micros::from_millis(980);
        each(cluster);
        cluster.tick();
        raised.extend(cluster.nodes[0].alarms.drain(..).map(|_| second));
    }
    raised
}

#[test]
fn a_silence_is_reported_when_it_has_doubled_or_after_ten_minutes_and_each_silence_starts_again() {
    let mut cluster = Cluster::new(0, 2);
    for _ in 0..2 {
        cluster.run(2);
        cluster.nodes[1].is_down = true;
        let times = times_of_alarms(&mut cluster, 40, |_| {});
        let mut due = 15;
        for &time in &times {
            assert!(time.abs_diff(due) <= 3, "{times:?}");
            due = time + time.min(600);
        }
        assert!(due > 40 * 60, "{times:?}");
        cluster.nodes[1].is_down = false;
    }
}

#[test]
fn a_second_process_is_reported_every_ten_minutes_until_it_stops() {
    let mut cluster = Cluster::new(0, 2);
    let clone = cluster.open(1, Vec::new());
    cluster.nodes.push(clone);
    cluster.nodes[2].is_down = true;
    let times = times_of_alarms(&mut cluster, 25, |it| {
        let clone = &mut it.nodes[2];
        for (_, bytes) in clone.store.commit_to(it.now, &mut clone.disk).1 {
            let store = &mut it.nodes[0].store;
            store.receive(it.now, id(1).node, &bytes).unwrap();
        }
    });
    assert!(times.iter().map(|it| it / 60).eq([0, 10, 20]), "{times:?}");
    assert!(times_of_alarms(&mut cluster, 15, |_| {}).is_empty());
}

#[test]
fn a_host_that_asks_late_gets_the_latest_alarm_of_each_problem() {
    let mut cluster = Cluster::new(0, 3);
    let mut now = cluster.now;
    let store = &mut cluster.nodes[1].store;
    store.write(now + YEAR, tag(0, 0)).unwrap();
    let [own, writer, _] = &mut cluster.nodes[..] else {
        unreachable!();
    };
    let messages = writer.store.commit_to(now, &mut writer.disk).1;
    for (_, bytes) in messages.iter().filter(|(to, _)| *to == id(0).node) {
        for from in [0, 1, 0] {
            own.store.receive(now, id(from).node, bytes).unwrap();
        }
    }
    for _ in 0..70 {
        now = now + Micros::from_secs(1);
        own.store.commit_to(now, &mut own.disk).0.unwrap();
    }
    let alarms = std::iter::from_fn(|| own.store.take_alarm()).map(|alarm| match alarm {
        Alarm::ClockSkew { author, ahead, .. } if ahead == YEAR => ("clock", author.node.0),
        Alarm::DuplicateNode { node, .. } => ("duplicate", node.0),
        Alarm::SilentPeer { node, silence, .. } if silence.as_secs() >= 60 => ("silent", node.0),
        _ => panic!("{alarm}"),
    });
    let expected = [("clock", 1), ("duplicate", 0), ("silent", 1), ("silent", 2)];
    assert_eq!(alarms.collect::<Vec<_>>(), expected);
}
