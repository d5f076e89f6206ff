//! Simulated network: delay, jitter, loss, repetition, slow and damaged frames, and cuts in one or both directions.

use fastrand::Rng;

/// Quality of the network.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct NetworkQuality {
    /// Minimum delay, in microseconds.
    pub delay: u64,
    /// Maximum additional delay, in microseconds. It also changes the order of frames.
    pub jitter: u64,
    /// Share of lost frames.
    pub loss: f64,
    /// Share of duplicated frames.
    pub twice: f64,
    /// Share of frames with up to twenty times the delay.
    pub late: f64,
    /// Share of damaged frames.
    pub damaged: f64,
}

/// Network without faults.
pub const WITHOUT_FAULTS: NetworkQuality =
    NetworkQuality { delay: 80, jitter: 40, loss: 0.0, twice: 0.0, late: 0.0, damaged: 0.0 };

/// Arrival of a frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FrameArrival {
    /// Delay in microseconds.
    pub after: u64,
    /// `true` if the frame is damaged.
    pub damaged: bool,
}

/// Connections between all nodes.
#[derive(Clone, Debug)]
pub struct Network {
    /// Quality of all connections.
    pub quality: NetworkQuality,
    /// Additional delay of every frame, in microseconds.
    pub spike: u64,
    /// Host whose data packets are lost. Its other frames arrive.
    pub loses_data: Option<usize>,
    nodes: usize,
    cut: Vec<bool>,
}

impl Network {
    /// Creates a network without faults.
    pub fn new(nodes: usize) -> Network {
        Network { quality: WITHOUT_FAULTS, spike: 0, loses_data: None, nodes, cut: vec![false; nodes * nodes] }
    }

    /// Returns the arrivals of a frame that is sent now: none, one or two.
    pub fn draw_arrivals(&self, rng: &mut Rng, from: usize, to: usize) -> [Option<FrameArrival>; 2] {
        let NetworkQuality { loss, twice, .. } = self.quality;
        if !self.is_open(from, to) || happens(rng, loss) {
            return [None, None];
        }
        let again = happens(rng, twice).then(|| self.draw_arrival(rng));
        [Some(self.draw_arrival(rng)), again]
    }

    fn draw_arrival(&self, rng: &mut Rng) -> FrameArrival {
        let NetworkQuality { delay, jitter, late, damaged, .. } = self.quality;
        let time = delay + rng.u64(0..=jitter);
        let slow = if happens(rng, late) { rng.u64(1..=20) } else { 1 };
        FrameArrival { after: time * slow + self.spike, damaged: happens(rng, damaged) }
    }

    /// Returns `true` if the connection works in this direction.
    pub fn is_open(&self, from: usize, to: usize) -> bool {
        !self.cut[from * self.nodes + to]
    }

    /// Cuts or restores one direction of a connection.
    pub fn set_open(&mut self, from: usize, to: usize, open: bool) {
        self.cut[from * self.nodes + to] = !open;
    }

    /// Splits the network: only nodes with equal numbers in `sides` reach each other.
    pub fn partition(&mut self, sides: &[u8]) {
        for from in 0..self.nodes {
            for to in 0..self.nodes {
                self.set_open(from, to, sides[from] == sides[to]);
            }
        }
    }

    /// Restores all connections.
    pub fn restore_all(&mut self) {
        self.cut.fill(false);
    }
}

fn happens(rng: &mut Rng, share: f64) -> bool {
    share > 0.0 && rng.f64() < share
}
