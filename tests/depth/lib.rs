//! The three depths of testing.
//!
//! | run | tests | sizes and seeds |
//! |---|---|---|
//! | `cargo test` | those that are not ignored | small, fixed |
//! | `.ci/run` | also the ignored ones, unless their name contains `nightly` | the same |
//! | `cargo xtask nightly` | also those | large, new |

use libtest_mimic::{Arguments, Completion, Failed, Trial};
use std::ops::Range;

/// Environment variable that selects the sizes of the nightly run. Its value is the first new seed.
pub const NIGHTLY: &str = "PACELINE_NIGHTLY";

/// Returns the first new seed of a nightly run. Panics if the variable is not a number.
#[expect(clippy::disallowed_methods, reason = "the environment chooses the depth")]
fn nightly_seed() -> Option<u64> {
    let text = std::env::var(NIGHTLY).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{NIGHTLY} must be a seed, such as 1000000, not {text:?}")))
}

/// Returns `true` in a nightly run.
pub fn is_nightly() -> bool {
    nightly_seed().is_some()
}

/// Returns the first value, or in a nightly run the second one.
pub fn choose<T>([usual, nightly]: [T; 2]) -> T {
    if is_nightly() { nightly } else { usual }
}

/// Returns `count` seeds that differ in each nightly run, and none in other runs.
pub fn new_seeds(count: u64) -> Range<u64> {
    nightly_seed().map_or(0..0, |first| first..first + count)
}

/// First run that includes a test, and the reason why `cargo test` ignores it.
#[derive(Clone, Copy)]
pub enum Depth {
    /// The test is fast, and needs neither root nor installed packages.
    Always,
    /// The test runs in CI.
    Ci(&'static str),
    /// The test runs only at night.
    Nightly(&'static str),
}

impl Depth {
    /// Returns a test for a program with its own `main`. This is the equivalent of `#[ignore = "reason"]`.
    pub fn trial(self, name: impl Into<String>, test: impl FnOnce() -> Result<(), Failed> + Send + 'static) -> Trial {
        let (reason, kind) = match self {
            Depth::Always => return Trial::test(name, test),
            Depth::Ci(reason) => (reason, ""),
            Depth::Nightly(reason) => (reason, "nightly"),
        };
        let Arguments { list, ignored, include_ignored, .. } = Arguments::from_args();
        // libtest-mimic prints a reason only if the test itself returns it.
        if list || ignored || include_ignored {
            Trial::test(name, test).with_ignored_flag(true).with_kind(kind)
        } else {
            Trial::ignorable_test(name, move || Ok(Completion::ignored_with(reason))).with_kind(kind)
        }
    }
}
