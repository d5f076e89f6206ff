//! Options `--since` and `--until`.

use api::query::Period;
use client::Failure;
use jiff::civil::{DateTime, Time};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};

#[derive(clap::Args, Debug)]
pub(super) struct PeriodOptions {
    /// Begin at this age or local time: `10m`, `2d`, `14:30`, `"2026-07-01 14:30"`
    #[arg(long, value_name = "TIME", value_parser = parse_option)]
    since: Option<u64>,
    /// End at this age or local time
    #[arg(long, value_name = "TIME", value_parser = parse_option)]
    until: Option<u64>,
}

impl PeriodOptions {
    pub(super) fn period(&self) -> Result<Period, Failure> {
        if self.until.is_some() && self.since > self.until {
            return Err(Failure::usage("--since is later than --until").hint("for example: --since 2h --until 1h"));
        }
        Ok(Period { since_ms: self.since, until_ms: self.until })
    }
}

/// Period and length of a list.
#[derive(clap::Args, Debug)]
pub(super) struct ListOptions {
    #[command(flatten)]
    pub(super) period: PeriodOptions,
    /// Show the last NUMBER entries [default: 50; with --since, 10000]
    #[arg(long, short = 'n', value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(..=100_000))]
    lines: Option<u32>,
}

impl ListOptions {
    pub(super) fn count(&self) -> usize {
        self.lines.unwrap_or(if self.period.since.is_some() { 10_000 } else { 50 }) as usize
    }

    /// Returns the note for a list that has earlier entries, unless the user has chosen its length.
    pub(super) fn cut_note(&self, is_cut: bool) -> Option<&'static str> {
        (is_cut && self.lines.is_none()).then_some("there are earlier entries; to show them, use --lines or --until")
    }
}

fn parse_option(text: &str) -> Result<u64, &'static str> {
    parse_time(text, &Timestamp::now().to_zoned_datetime(TimeZone::system()))
        .ok_or("expected an age such as 10m or 2d, or a time such as 14:30 or \"2026-07-01 14:30\"")
}

/// Returns a time in milliseconds since 1970.
fn parse_time(text: &str, now: &ZonedDateTime) -> Option<u64> {
    let days = text.strip_suffix('d').and_then(|days| days.parse::<u64>().ok()?.checked_mul(86_400_000));
    if let Some(age) = days.or_else(|| config::parse_duration(text).ok().map(config::to_millis)) {
        return Some(u64::try_from(now.timestamp().as_millisecond()).ok()?.saturating_sub(age));
    }
    // A number without a unit would be read as an hour.
    let today = || text.parse::<Time>().ok().filter(|_| text.contains(':')).map(|it| now.date().to_datetime(it));
    let local = || now.time_zone().to_timestamp(text.parse::<DateTime>().ok().or_else(today)?).ok();
    text.parse::<Timestamp>().ok().or_else(local)?.as_millisecond().try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_an_age_or_local() {
        let now =
            "1970-01-03T12:00Z".parse::<Timestamp>().unwrap().to_zoned_datetime(TimeZone::fixed(jiff::tz::offset(1)));
        for (text, hours) in [
            ("2h", 58),
            ("2d", 12),
            ("10:00", 57),
            ("1970-01-02", 23),
            ("1970-01-02 03:00", 26),
            ("1970-01-02T03:00Z", 27),
        ] {
            assert_eq!(parse_time(text, &now), Some(hours * 3_600_000), "{text}");
        }
        assert_eq!(["10", "soon", ""].map(|it| parse_time(it, &now)), [None; 3]);
    }
}
