//! Results of a test run.

use std::fmt;

/// Numbers of tests and checks. They are displayed as the last lines of a run.
#[derive(Default)]
pub struct TestCount {
    passed: u64,
    /// Number of failed tests and checks.
    pub failed: u64,
    /// Number of tests and checks that cannot run on this host, or only with `--all`.
    pub skipped: u64,
    /// Names of the failed checks and test programs.
    pub failures: Vec<String>,
}

impl TestCount {
    /// Prints and counts the result of a check.
    pub fn record_check(&mut self, name: &str, good: bool) {
        println!("check {name} ... {}", if good { "ok" } else { "FAILED" });
        if good {
            self.passed += 1;
        } else {
            self.failed += 1;
            self.failures.push(name.to_owned());
        }
    }

    /// Adds the numbers in the last line of a Rust test program. Ignores all other lines.
    pub fn add_summary(&mut self, line: &str) {
        let Some(numbers) = line.trim().strip_prefix("test result: ") else { return };
        for part in numbers.split([';', '.']) {
            let mut words = part.split_whitespace();
            let (Some(number), Some(what)) = (words.next(), words.next()) else { continue };
            let Ok(number) = number.parse::<u64>() else { continue };
            match what {
                "passed" => self.passed += number,
                "failed" => self.failed += number,
                "ignored" => self.skipped += number,
                _ => {}
            }
        }
    }

    /// Adds the results of another part of the run.
    pub fn add(&mut self, other: TestCount) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.skipped += other.skipped;
        self.failures.extend(other.failures);
    }

    /// Returns `true` if a test or check has run.
    pub fn has_run(&self) -> bool {
        self.passed + self.failed > 0
    }
}

impl fmt::Display for TestCount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.failures.iter().try_for_each(|name| writeln!(f, "FAILED: {name}"))?;
        write!(f, "{} passed, {} failed, {} skipped", self.passed, self.failed, self.skipped)
    }
}

#[cfg(test)]
mod tests {
    use super::TestCount;

    #[test]
    fn closing_lines_are_counted() {
        let mut count = TestCount::default();
        count.add_summary(
            "test result: FAILED. 4 passed; 1 failed; 2 ignored; 0 measured; 0 filtered out; finished in 0.02s",
        );
        count.add_summary("running 3 tests");
        assert_eq!(count.to_string(), "4 passed, 1 failed, 2 skipped");
    }
}
