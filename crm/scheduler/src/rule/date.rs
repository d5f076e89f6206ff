//! Date conditions: times, ranges and specifications in ISO 8601, UTC, with whole seconds.

use crate::situation::{DateParts, DateTest};
use crate::word;
use jiff::civil::{Date, DateTime, ISOWeekDate, Weekday};
use jiff::{SignedDuration, Span};

const DAY: i64 = 86_400;
const EPOCH: DateTime = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);

/// Time range of a date condition, in seconds since 1970. Both ends are included.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DateRange {
    /// Start of the range; `None` if it is open.
    pub start: Option<i64>,
    /// End of the range; `None` if it is open.
    pub end: Option<i64>,
    /// `true` if the condition contains an invalid time. It is then always false.
    pub broken: bool,
}

impl DateRange {
    /// Returns the range of a condition, without values that its test does not use.
    #[must_use]
    pub fn new(test: DateTest, start: Option<&str>, end: Option<&str>, duration: Option<&DateParts>) -> DateRange {
        let start = start.filter(|_| matches!(test, DateTest::Greater | DateTest::InRange));
        let end = end.filter(|_| matches!(test, DateTest::Less | DateTest::InRange));
        let mut range = DateRange { start: start.and_then(parse_time), end: end.and_then(parse_time), broken: false };
        range.broken = start.is_some() != range.start.is_some() || end.is_some() != range.end.is_some();
        if let (DateTest::InRange, None, Some(start), Some(duration)) = (test, range.end, range.start, duration) {
            range.end = add_duration(start, duration);
        }
        range
    }
}

/// Returns `true` if a date condition is satisfied.
#[must_use]
pub fn holds(test: DateTest, range: DateRange, spec: Option<&DateParts>, now_ms: i64) -> bool {
    let now = now_ms.div_euclid(1000);
    match test {
        _ if range.broken => false,
        DateTest::Greater => range.start.is_some_and(|start| now > start),
        DateTest::Less => range.end.is_some_and(|end| now < end),
        DateTest::InRange => {
            (range.start.is_some() || range.end.is_some())
                && range.start.is_none_or(|start| now >= start)
                && range.end.is_none_or(|end| now <= end)
        }
        DateTest::Spec => spec.is_some_and(|spec| matches_spec(spec, now)),
    }
}

/// Returns the next time (milliseconds since 1970) at which the result of [`holds`] may change. For a specification,
/// this is the next second, minute, hour or day, depending on its smallest unit.
#[must_use]
pub(crate) fn next_change_ms(test: DateTest, range: DateRange, spec: Option<&DateParts>, now_ms: i64) -> Option<i64> {
    let now = now_ms.div_euclid(1000);
    let change = match test {
        _ if range.broken => None,
        DateTest::Greater => range.start.map(|start| start.saturating_add(1)),
        DateTest::Less => range.end,
        DateTest::InRange => {
            let begin = range.start.filter(|start| *start > now);
            begin.or(range.end.map(|end| end.saturating_add(1)))
        }
        DateTest::Spec => spec.map(|spec| {
            let has = |name: &str| spec.parts.iter().any(|(part, _)| part == name);
            let unit = if has("seconds") {
                1
            } else if has("minutes") {
                60
            } else if has("hours") {
                3600
            } else {
                DAY
            };
            (now.div_euclid(unit) + 1) * unit
        }),
    };
    change.filter(|change| *change > now).map(|change| change.saturating_mul(1000))
}

/// Returns `true` if a time matches all parts of a specification.
fn matches_spec(spec: &DateParts, now: i64) -> bool {
    let time = to_calendar(now);
    spec.parts.iter().all(|(name, range)| {
        let value = match name.as_str() {
            "seconds" => time.second().into(),
            "minutes" => time.minute().into(),
            "hours" => time.hour().into(),
            "monthdays" => time.day().into(),
            "weekdays" => time.weekday().to_monday_one_offset().into(),
            "yeardays" => time.day_of_year().into(),
            "months" => time.month().into(),
            "weeks" => time.iso_week_date().week().into(),
            "years" => time.year().into(),
            "weekyears" => time.iso_week_date().year().into(),
            // Other parts, such as the former `moon`, are ignored.
            _ => return true,
        };
        is_in_range(range, value)
    })
}

/// Returns `true` if a number is in a range: `5`, `1-5`, `3-`, `-3`.
fn is_in_range(range: &str, value: i64) -> bool {
    let range = range.trim();
    let number = |text: &str| text.trim().parse::<i64>().ok();
    match range.split_once('-') {
        None => number(range) == Some(value),
        Some(("", high)) => number(high).is_some_and(|high| value <= high),
        Some((low, "")) => number(low).is_some_and(|low| value >= low),
        Some((low, high)) => number(low).zip(number(high)).is_some_and(|(low, high)| (low..=high).contains(&value)),
    }
}

/// Adds a duration with calendar parts to a time. Adding months keeps the day of the month if possible.
fn add_duration(start: i64, duration: &DateParts) -> Option<i64> {
    let (mut months, mut seconds) = (0_i64, 0_i64);
    for (name, value) in &duration.parts {
        let (value, _) = word::split_integer(value)?;
        match name.as_str() {
            "years" => months = months.saturating_add(value.saturating_mul(12)),
            "months" => months = months.saturating_add(value),
            "weeks" => seconds = seconds.saturating_add(value.saturating_mul(7 * DAY)),
            "days" => seconds = seconds.saturating_add(value.saturating_mul(DAY)),
            "hours" => seconds = seconds.saturating_add(value.saturating_mul(3600)),
            "minutes" => seconds = seconds.saturating_add(value.saturating_mul(60)),
            "seconds" => seconds = seconds.saturating_add(value),
            _ => {}
        }
    }
    let begin = to_calendar(start).saturating_add(Span::new().try_months(months).ok()?);
    Some(to_seconds(begin).saturating_add(seconds))
}

/// Converts seconds since 1970 to a date and time in UTC, within the years -9999 to 9999.
pub(crate) fn to_calendar(seconds: i64) -> DateTime {
    EPOCH.saturating_add(SignedDuration::from_secs(seconds))
}

fn to_seconds(time: DateTime) -> i64 {
    time.duration_since(EPOCH).as_secs()
}

/// Parses a time and returns seconds since 1970. The date can be a calendar date (`2026-07-01`, `20260701`), an ordinal
/// date (`2026-182`) or a week date (`2026-W27-3`). A time of day can follow after `T` or a space, with an offset (`Z`,
/// `+02:00`, `-0500`); the default is UTC. `None` if the text is invalid.
#[must_use]
pub fn parse_time(text: &str) -> Option<i64> {
    let text = text.trim();
    if text == "epoch" {
        return Some(0);
    }
    let split = text.find(['T', ' ']).unwrap_or(text.len());
    let (date, time) = text.split_at(split);
    let midnight = to_seconds(parse_date(date)?.into());
    let time = time.trim_start_matches(['T', ' ']);
    if time.is_empty() {
        return Some(midnight);
    }
    let (time, offset) = split_offset(time);
    Some(midnight + time_of_day(time.trim())? - offset_seconds(offset.trim())?)
}

fn parse_date(date: &str) -> Option<Date> {
    let (year, rest) = date.split_at_checked(4)?;
    let (year, rest) = (parse_digits(year)?, rest.strip_prefix('-').unwrap_or(rest));
    // Returns a month or week, and the day in it.
    let split = |text: &str| {
        let (first, day) = text.split_at_checked(2)?;
        Some((
            parse_digits(first)?,
            if day.is_empty() { 1 } else { parse_digits(day.strip_prefix('-').unwrap_or(day))? },
        ))
    };
    if let Some(rest) = rest.strip_prefix('W') {
        let (week, day) = split(rest)?;
        return Some(ISOWeekDate::new(year, week, Weekday::from_monday_one_offset(day).ok()?).ok()?.date());
    }
    let first = Date::new(year, 1, 1).ok()?;
    match rest.len() {
        0 => Some(first),
        3 => first.with().day_of_year(parse_digits(rest)?).build().ok(),
        _ => split(rest).and_then(|(month, day)| Date::new(year, month, day).ok()),
    }
}

/// Splits a time of day into the local time and its offset from UTC.
fn split_offset(time: &str) -> (&str, &str) {
    match time.find(['Z', '+', '-']) {
        Some(at) => time.split_at(at),
        None => (time, ""),
    }
}

fn offset_seconds(offset: &str) -> Option<i64> {
    if offset.is_empty() || offset == "Z" {
        return Some(0);
    }
    let sign = if offset.starts_with('-') { -1 } else { 1 };
    Some(sign * time_of_day(&offset[1..])?)
}

fn time_of_day(time: &str) -> Option<i64> {
    // Fractions of a second are ignored.
    let time = time.split(['.', ',']).next().unwrap_or_default();
    let parts: Vec<&str> = if time.contains(':') {
        time.split(':').collect()
    } else {
        let next = |at: usize| time.get(at..(at + 2).min(time.len())).filter(|part| !part.is_empty());
        (0..time.len()).step_by(2).map_while(next).collect()
    };
    if parts.is_empty() || parts.len() > 3 {
        return None;
    }
    let part = |at: usize| parts.get(at).map_or(Some(0_i64), |part| parse_digits(part));
    let (hours, minutes, seconds) = (part(0)?, part(1)?, part(2)?);
    let total = hours * 3600 + minutes * 60 + seconds;
    (hours <= 24 && minutes < 60 && seconds < 60 && total <= DAY).then_some(total)
}

/// Parses a number of at most four digits.
fn parse_digits<T: std::str::FromStr>(text: &str) -> Option<T> {
    let digits = !text.is_empty() && text.len() <= 4 && text.bytes().all(|byte| byte.is_ascii_digit());
    text.parse().ok().filter(|_| digits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn moments_have_many_forms() {
        let cases = [
            ("2019-09-20 15:10:52 +00:00", Some(1_568_992_252)),
            ("2019-09-23 11:00:00 -05:00", Some(1_569_254_400)),
            ("20190923T160000Z", Some(1_569_254_400)),
            ("2020-01-01", Some(1_577_836_800)),
            ("2020-001", Some(1_577_836_800)),
            ("2020-W01-3", Some(1_577_836_800)),
            ("2024-02-29T24:00:00", Some(1_709_251_200)),
            ("epoch", Some(0)),
            ("2023-02-29", None),
            ("yesterday", None),
            ("", None),
            ("2020-01-01T25:00", None),
            ("2020-01-0\u{e9}", None),
        ];
        for (text, expected) in cases {
            assert_eq!(parse_time(text), expected, "{text}");
        }
    }

    #[test]
    fn a_range_may_have_a_length() {
        let month = DateParts { parts: vec![("months".to_string(), "1".to_string())] };
        let range = DateRange::new(DateTest::InRange, Some("2024-01-31"), None, Some(&month));
        assert_eq!(range.end, parse_time("2024-02-29"));
    }

    #[test]
    fn specifications_are_ranges_of_parts() {
        let spec = |parts: &[(&str, &str)]| DateParts {
            parts: parts.iter().map(|(name, range)| ((*name).to_string(), (*range).to_string())).collect(),
        };
        let noon = parse_time("2026-07-01 12:30:15").expect("a valid time");
        assert!(matches_spec(
            &spec(&[("hours", "9-16"), ("weekdays", "3"), ("months", "-7"), ("years", "2026-")]),
            noon
        ));
        assert!(!matches_spec(&spec(&[("hours", "9-16"), ("weekdays", "1-2")]), noon));
        let new_year = parse_time("2021-01-01").expect("a valid time");
        assert!(matches_spec(&spec(&[("weekyears", "2020"), ("weeks", "53"), ("weekdays", "5")]), new_year));
        let next = next_change_ms(DateTest::Spec, DateRange::default(), Some(&spec(&[("hours", "9")])), noon * 1000);
        assert_eq!(next, parse_time("2026-07-01 13:00:00").map(|next| next * 1000));
    }
}
