//! Histogram of times with four counters per doubling, so that reported values are at most a quarter too high.

use serde::{Deserialize, Serialize};

/// Number of counters for each doubling of the measured time.
const COUNTERS_PER_DOUBLING: u32 = 4;
/// Limit below which each value has its own counter.
const EXACT_BELOW: u64 = COUNTERS_PER_DOUBLING as u64;
/// Number of counters: enough for hours in microseconds.
const COUNTERS: usize = 140;

/// Distribution of measured times in microseconds. All values are 0 if nothing was measured.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Percentiles {
    /// Number of measured times.
    pub count: u64,
    /// Median of the measured times.
    pub half_us: u64,
    /// 99th percentile of the measured times.
    pub most_us: u64,
    /// Longest measured time.
    pub worst_us: u64,
}

#[derive(Clone, Debug)]
pub(super) struct Histogram {
    counters: [u64; COUNTERS],
    worst: u64,
}

impl Default for Histogram {
    fn default() -> Histogram {
        Histogram { counters: [0; COUNTERS], worst: 0 }
    }
}

/// Returns the index of the counter for a value.
fn counter_index(value: u64) -> usize {
    if value < EXACT_BELOW {
        return value as usize;
    }
    // The two bits after the highest one select the counter within the doubling.
    let high = value.ilog2();
    let part = (value >> (high - 2)) & 3;
    ((high - 1) * COUNTERS_PER_DOUBLING + part as u32) as usize
}

/// Returns the highest value that a counter covers.
fn counter_maximum(place: usize) -> u64 {
    if (place as u64) < EXACT_BELOW {
        return place as u64;
    }
    let (high, part) = (place as u32 / COUNTERS_PER_DOUBLING + 1, place as u64 % EXACT_BELOW);
    (1 << high) + ((part + 1) << (high - 2)) - 1
}

impl Histogram {
    pub(super) fn add(&mut self, micros: u64) {
        self.counters[counter_index(micros).min(COUNTERS - 1)] += 1;
        self.worst = self.worst.max(micros);
    }

    pub(super) fn percentiles(&self) -> Percentiles {
        let count: u64 = self.counters.iter().sum();
        let share = |of_hundred: u64| {
            let wanted = (count * of_hundred).div_ceil(100);
            let mut seen = 0;
            let at = self.counters.iter().position(|counter| {
                seen += counter;
                seen >= wanted.max(1)
            });
            at.map_or(0, counter_maximum).min(self.worst)
        };
        Percentiles { count, half_us: share(50), most_us: share(99), worst_us: self.worst }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_value_has_its_counter() {
        for value in (0..5000).chain([65_535, 65_536, 1 << 30, (1 << 33) + 5]) {
            let place = counter_index(value);
            assert!(counter_maximum(place) >= value, "{value}");
            assert!(place == 0 || counter_maximum(place - 1) < value, "{value}");
            assert!(counter_maximum(place) <= value + value / 4, "{value} is reported as {}", counter_maximum(place));
        }
    }

    #[test]
    fn half_and_most_are_reported() {
        let mut histogram = Histogram::default();
        assert_eq!(histogram.percentiles(), Percentiles::default());
        (0..980).for_each(|_| histogram.add(100));
        (0..20).for_each(|_| histogram.add(5000));
        histogram.add(60_000_000_000_000);
        let spread = histogram.percentiles();
        assert_eq!((spread.count, spread.worst_us), (1001, 60_000_000_000_000));
        assert!((100..125).contains(&spread.half_us) && (5000..6250).contains(&spread.most_us), "{spread:?}");
        let mut one = Histogram::default();
        one.add(1000);
        assert_eq!(one.percentiles(), Percentiles { count: 1, half_us: 1000, most_us: 1000, worst_us: 1000 });
    }
}
