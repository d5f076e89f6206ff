//! Results of a test run.

use std::collections::VecDeque;
use std::fmt;

/// Number of lines of a failed test that the summary repeats.
const REPEATED_LINES: usize = 12;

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
    /// Name, first and last lines of each failed test. The end of a long log is often all that a CI system shows.
    reports: Vec<(String, VecDeque<String>)>,
    /// Set while the lines of a test program belong to the last of `reports`.
    is_in_report: bool,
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

    /// Reads a line of the output of a Rust test program.
    pub fn read_line(&mut self, line: &str) {
        self.add_summary(line);
        if let Some(name) = line.strip_prefix("---- ").and_then(|rest| rest.strip_suffix(" ----")) {
            self.reports.push((name.trim_end_matches(" stdout").to_owned(), VecDeque::new()));
            self.is_in_report = true;
        } else if line == "failures:" {
            self.is_in_report = false;
        } else if let Some((_, lines)) = self.reports.last_mut().filter(|_| self.is_in_report && !line.is_empty()) {
            if lines.len() == REPEATED_LINES {
                // Without its seed, a random test cannot be repeated.
                let has_seed = lines[REPEATED_LINES / 2].to_lowercase().contains("seed");
                lines.remove(REPEATED_LINES / 2 + usize::from(has_seed));
            }
            lines.push_back(line.to_owned());
        }
    }

    /// Adds the numbers in the last line of a Rust test program. Ignores all other lines.
    fn add_summary(&mut self, line: &str) {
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
        self.reports.extend(other.reports);
    }

    /// Returns `true` if a test or check has run.
    pub fn has_run(&self) -> bool {
        self.passed + self.failed > 0
    }
}

impl fmt::Display for TestCount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (name, lines) in &self.reports {
            lines.iter().try_for_each(|line| writeln!(f, "    {line}"))?;
            writeln!(f, "FAILED: test {name}")?;
        }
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
        count.read_line(
            "test result: FAILED. 4 passed; 1 failed; 2 ignored; 0 measured; 0 filtered out; finished in 0.02s",
        );
        count.read_line("running 3 tests");
        assert_eq!(count.to_string(), "4 passed, 1 failed, 2 skipped");
    }

    #[test]
    fn the_summary_names_a_failed_test_with_its_last_lines() {
        let mut count = TestCount::default();
        let output = "failures:\n\n---- ring::forms stdout ----\nno ring after 5 s\n\nfailures:\n    ring::forms";
        output.lines().for_each(|line| count.read_line(line));
        assert!(count.to_string().starts_with("    no ring after 5 s\nFAILED: test ring::forms\n0 passed"), "{count}");
        let long = format!("---- chaos stdout ----\n{0}SEED=7\n{0}", "event\n".repeat(80));
        long.lines().for_each(|line| count.read_line(line));
        assert!(count.to_string().contains("SEED=7"), "{count}");
    }
}
