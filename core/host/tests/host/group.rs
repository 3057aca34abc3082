//! Three nodes on links with a limited bandwidth, in simulated time.

use std::collections::VecDeque;

use quorate_base::{Micros, NodeId};
use quorate_host::{Frame, Input, LinkId, Options, Output, Request};

use crate::driver::{Driver, options};

const BYTES_PER_MILLI: u64 = 100;

/// The ID of a node is its position, and also the ID of each link to it.
pub(crate) struct Group {
    pub(crate) nodes: [Driver; 3],
    /// The frames from one node to another, with their arrival times.
    links: [[VecDeque<(Micros, Frame)>; 3]; 3],
    pub(crate) sent_bytes: u64,
    pub(crate) lost_frames: u64,
    /// Decides by its sender whether a frame is lost.
    pub(crate) loses: fn(usize, &Frame) -> bool,
}

impl Group {
    /// Node 0 leads.
    pub(crate) fn new(configure: impl Fn(&mut Options)) -> Self {
        Self::connected(configure).led_by_node_0()
    }

    pub(crate) fn led_by_node_0(mut self) -> Self {
        self.run(2_000);
        self.nodes[0].enqueue(Request::TransferLeadership(Some(NodeId(0))));
        self.run(100);
        self
    }

    pub(crate) fn connected(configure: impl Fn(&mut Options)) -> Self {
        Self::of([0, 1, 2].map(|id| {
            let mut options = options(id);
            configure(&mut options);
            Driver::create(options, &[0, 1, 2])
        }))
    }

    pub(crate) fn of(nodes: [Driver; 3]) -> Self {
        let mut group = Self::unconnected(nodes);
        for (a, b) in [(0, 1), (0, 2), (1, 2)] {
            group.connect(a, b);
        }
        group
    }

    pub(crate) fn unconnected(nodes: [Driver; 3]) -> Self {
        Self {
            nodes,
            links: Default::default(),
            sent_bytes: 0,
            lost_frames: 0,
            loses: |_, _| false,
        }
    }

    pub(crate) fn connect(&mut self, a: usize, b: usize) {
        for (own, other) in [(a, b), (b, a)] {
            let (link, peer) = (LinkId(other as u64), self.nodes[other].node.identity());
            let driver = &mut self.nodes[own];
            driver
                .node
                .handle(driver.now, Input::Connected { link, peer });
        }
    }

    /// Closes the link between two nodes, and loses the frames on it.
    pub(crate) fn disconnect(&mut self, a: usize, b: usize) {
        for (own, other) in [(a, b), (b, a)] {
            self.links[own][other].clear();
            let driver = &mut self.nodes[own];
            let input = Input::Disconnected(LinkId(other as u64));
            driver.node.handle(driver.now, input);
        }
    }

    /// Returns all outputs except frames.
    pub(crate) fn run(&mut self, millis: u64) -> Vec<Output> {
        let mut others = Vec::new();
        for own in (0..millis).flat_map(|_| 0..3) {
            let driver = &mut self.nodes[own];
            driver.now = driver.now + Micros::from_millis(1);
            for (link, from) in (0..).map(LinkId).zip(&mut self.links) {
                let arrived = from[own].partition_point(|(at, _)| *at <= driver.now);
                for (_, frame) in from[own].drain(..arrived) {
                    driver.node.handle(driver.now, Input::Frame { link, frame });
                }
            }
            for output in driver.settle() {
                let Output::Send { link, frame } = output else {
                    others.push(output);
                    continue;
                };
                if (self.loses)(own, &frame) {
                    self.lost_frames += 1;
                    continue;
                }
                let mut bytes = Vec::new();
                frame.encode_into(&mut bytes);
                assert_eq!(Frame::decode(frame.kind(), &bytes), Ok(Some(frame.clone())));
                self.sent_bytes += bytes.len() as u64;
                let queue = &mut self.links[own][usize::try_from(link.0).unwrap()];
                let start = queue.back().map_or(driver.now, |(at, _)| *at);
                queue.push_back((
                    start + Micros(bytes.len() as u64 * 1_000 / BYTES_PER_MILLI),
                    frame,
                ));
            }
        }
        others
    }

    pub(crate) fn write(&mut self, node: usize, count: usize) -> Vec<Output> {
        let write = |_| {
            self.nodes[node].enqueue(Request::Propose(vec![0; 100]));
            self.run(50)
        };
        (0..count).flat_map(write).collect()
    }
}
