//! 32-bit digest of the ring's outputs in a step, to compare a replay with the recording. It does not resist deliberate
//! collisions. The content of messages is not included, because it is not recorded.

use crate::frame;
use crate::ring::{Configuration, Output};
use bytes::Bytes;

/// Multiplier that mixes in each word.
const FACTOR: u64 = 0x517c_c1b7_2722_0a95;

#[derive(Default)]
struct Digest(u64);

impl Digest {
    fn add_word(&mut self, word: u64) {
        self.0 = (self.0.rotate_left(5) ^ word).wrapping_mul(FACTOR);
    }

    fn add_bytes(&mut self, bytes: &[u8]) {
        self.add_word(bytes.len() as u64);
        let (words, rest) = bytes.as_chunks::<8>();
        words.iter().for_each(|word| self.add_word(u64::from_le_bytes(*word)));
        let mut last = [0; 8];
        last[..rest.len()].copy_from_slice(rest);
        self.add_word(u64::from_le_bytes(last));
    }

    fn add_frame(&mut self, bytes: &Bytes) {
        self.add_word(bytes.len() as u64);
        self.add_bytes(&bytes[..frame::length_without_messages(bytes)]);
    }

    fn add_output(&mut self, output: &Output) {
        match output {
            Output::Send { to, bytes } => {
                self.add_word(1);
                self.add_bytes(to.as_str().as_bytes());
                self.add_frame(bytes);
            }
            Output::Broadcast(bytes) => {
                self.add_word(2);
                self.add_frame(bytes);
            }
            Output::Deliver(delivery) => {
                self.add_word(3);
                self.add_word(delivery.ring.number);
                self.add_word(delivery.seq);
                self.add_bytes(delivery.from.as_str().as_bytes());
                self.add_word(delivery.incarnation.0);
                self.add_word(u64::from(delivery.configuration == Configuration::Transitional));
                self.add_word(delivery.payload.len() as u64);
            }
            Output::View(view) => {
                self.add_word(4);
                self.add_word(view.ring.number);
                for (node, incarnation) in &view.members {
                    self.add_bytes(node.as_str().as_bytes());
                    self.add_word(incarnation.0);
                }
                view.came_along.iter().for_each(|node| self.add_bytes(node.as_str().as_bytes()));
            }
            Output::StoreRingNumber(number) => {
                self.add_word(5);
                self.add_word(*number);
            }
            Output::Notice(notice) => {
                self.add_word(6);
                self.add_bytes(format!("{notice:?}").as_bytes());
            }
            Output::Left => self.add_word(7),
        }
    }
}

/// Returns the digest of the outputs of one step.
pub(super) fn digest_outputs(outputs: &[Output]) -> u32 {
    let mut digest = Digest::default();
    outputs.iter().for_each(|output| digest.add_output(output));
    (digest.0 >> 32) as u32
}
