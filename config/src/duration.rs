//! Durations with units: `"10s"`, `"500ms"`, `"1m30s"`.
//!
//! A number without a unit is rejected: some cluster tools use seconds, others milliseconds.

use std::time::Duration;

/// Units from large to small with their length in milliseconds.
const UNITS: [(&str, u64); 4] = [("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)];

/// Error in the syntax of a duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DurationError {
    /// The text is empty.
    #[error("a duration cannot be empty")]
    Empty,
    /// A number has no unit.
    #[error("the unit is missing (ms, s, m or h)")]
    NoUnit,
    /// A unit other than `ms`, `s`, `m`, `h`, or something that is not a number.
    #[error("expected whole numbers with the units ms, s, m or h")]
    Malformed,
    /// Units repeat or do not go from large to small.
    #[error("the units must be in descending order, each only once")]
    Order,
    /// The duration exceeds 64 bits of milliseconds.
    #[error("the duration is too long")]
    TooLong,
}

/// Parses `"10s"`, `"500ms"`, `"1m30s"`, `"2h"`.
///
/// # Errors
/// Returns a [`DurationError`] if the text is empty or overflows, or if a unit is missing, unknown or out of order.
pub fn parse_duration(text: &str) -> Result<Duration, DurationError> {
    if text.is_empty() {
        return Err(DurationError::Empty);
    }
    let mut rest = text;
    let mut units = UNITS.as_slice();
    let mut total: u64 = 0;
    while !rest.is_empty() {
        let digits = rest.len() - rest.trim_start_matches(|c: char| c.is_ascii_digit()).len();
        let (number, tail) = rest.split_at(digits);
        if number.is_empty() {
            return Err(DurationError::Malformed);
        }
        let letters = tail.len() - tail.trim_start_matches(|c: char| c.is_ascii_alphabetic()).len();
        let (unit, tail) = tail.split_at(letters);
        if unit.is_empty() {
            return Err(if tail.is_empty() { DurationError::NoUnit } else { DurationError::Malformed });
        }
        let Some(at) = units.iter().position(|(name, _)| *name == unit) else {
            let known = UNITS.iter().any(|(name, _)| *name == unit);
            return Err(if known { DurationError::Order } else { DurationError::Malformed });
        };
        let value: u64 = number.parse().map_err(|_| DurationError::TooLong)?;
        let millis = value.checked_mul(units[at].1).ok_or(DurationError::TooLong)?;
        total = total.checked_add(millis).ok_or(DurationError::TooLong)?;
        units = &units[at + 1..];
        rest = tail;
    }
    Ok(Duration::from_millis(total))
}

/// Formats a duration for [`parse_duration`], rounded down to milliseconds: `"1m30s"`, `"250ms"`, `"0s"`.
#[must_use]
pub fn format_duration(duration: Duration) -> String {
    let mut millis = to_millis(duration);
    if millis == 0 {
        return "0s".to_owned();
    }
    let mut text = String::new();
    for (unit, length) in UNITS {
        if millis >= length {
            text.push_str(&format!("{}{unit}", millis / length));
            millis %= length;
        }
    }
    text
}

/// Converts a duration to milliseconds, at most `u64::MAX`.
#[must_use]
pub fn to_millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::{DurationError, format_duration, parse_duration};
    use std::time::Duration;

    #[test]
    fn reads_what_people_write() {
        for (text, millis) in
            [("10s", 10_000), ("500ms", 500), ("1m30s", 90_000), ("2h", 7_200_000), ("0s", 0), ("1s5ms", 1_005)]
        {
            assert_eq!(parse_duration(text), Ok(Duration::from_millis(millis)), "{text}");
        }
    }

    #[test]
    fn refuses_what_would_be_a_guess() {
        for (text, error) in [
            ("", DurationError::Empty),
            ("10", DurationError::NoUnit),
            ("1m30", DurationError::NoUnit),
            ("10 s", DurationError::Malformed),
            ("1.5s", DurationError::Malformed),
            ("-1s", DurationError::Malformed),
            ("10sec", DurationError::Malformed),
            ("s", DurationError::Malformed),
            ("1s1m", DurationError::Order),
            ("1s1s", DurationError::Order),
            ("99999999999999999999s", DurationError::TooLong),
            ("18446744073709551615h", DurationError::TooLong),
        ] {
            assert_eq!(parse_duration(text), Err(error), "{text}");
        }
    }

    #[test]
    fn writes_what_it_reads() {
        for text in ["0s", "1ms", "250ms", "1s", "1m30s", "1h1m1s1ms", "24h"] {
            assert_eq!(format_duration(parse_duration(text).unwrap()), text);
        }
    }
}
