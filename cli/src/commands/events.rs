//! `paceline events`

use super::Context;
use api::control::EventQuery;
use client::{Failure, Style};
use screens::render;
use std::time::Duration;

/// Time without an event after which all stored events count as received.
const HISTORY_TIMEOUT: Duration = Duration::from_millis(200);
/// Timeout for the next event with `--follow`, after which the wait is repeated.
const FOLLOW_TIMEOUT: Duration = Duration::from_secs(3600);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Show only events that name this node or resource
    about: Option<String>,
    /// Continue with new events as they happen
    #[arg(long, short)]
    follow: bool,
    /// With --follow: do not show earlier events
    #[arg(long, requires = "follow")]
    new: bool,
    /// Print JSON, one object per line
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let about = args.about.clone();
    client.subscribe(EventQuery { history: !args.new, about, ..EventQuery::default() })?;
    let clock = render::time::Clock::system();
    let mut day = clock.day(None);
    loop {
        match client.next_event(if args.follow { FOLLOW_TIMEOUT } else { HISTORY_TIMEOUT })? {
            Some(event) if args.json => {
                context.output.line(&serde_json::to_string(&event).expect("an event can be written as JSON"));
            }
            Some(event) => {
                let its_day = clock.day(Some(event.wall_ms));
                if its_day != day {
                    context.output.line(&context.output.paint.text(Style::Dim, &its_day));
                    day = its_day;
                }
                context.output.line(&render::events::format_event(&event, &clock, context.output.paint));
            }
            None if args.follow && client.is_live() => {}
            None => return Ok(()),
        }
    }
}
