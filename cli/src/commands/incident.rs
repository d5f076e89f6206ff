//! `paceline incident`

use super::Context;
use api::event::IncidentId;
use client::{Failure, all_incidents};
use screens::render::incident;
use screens::render::time::Clock;
use screens::render::timeline::format_timeline;
use std::str::FromStr;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Number of the incident to show, or `last`; all incidents are listed if omitted
    id: Option<IncidentSelector>,
    /// Show when services were down and when events happened as a time line (default: of the last incident)
    #[arg(long, conflicts_with = "json")]
    timeline: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, Debug)]
enum IncidentSelector {
    Last,
    One(IncidentId),
}

impl FromStr for IncidentSelector {
    type Err = String;

    fn from_str(text: &str) -> Result<IncidentSelector, String> {
        if text == "last" { Ok(IncidentSelector::Last) } else { text.parse().map(IncidentSelector::One) }
    }
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let events = client.stored_events()?;
    let (all, start) = all_incidents(&mut client, events);
    let (output, clock) = (context.output, Clock::system());
    let selected = match args.id {
        None if args.timeline => all.last(),
        None if args.json => {
            output.json(&all);
            return Ok(());
        }
        None => {
            output.print(&incident::list(&all, &clock, output.paint));
            if let Some(start) = start {
                let start = clock.moment(start);
                output.note(&format!(
                    "the daemon was started at {start}; for earlier failures, run this command on \
                 another node"
                ));
            }
            return Ok(());
        }
        Some(IncidentSelector::Last) => all.last(),
        Some(IncidentSelector::One(id)) => all.iter().find(|incident| incident.id == id),
    };
    let selected = selected.ok_or_else(|| {
        let missing = match args.id {
            Some(IncidentSelector::One(id)) => format!("this node knows of no incident {id}"),
            _ => "this node knows of no incident".to_owned(),
        };
        Failure::refused(missing).hint(match start {
            Some(_) => {
                "to list the known incidents: paceline incident; if this node was off at that time, connect to \
             another one"
            }
            None => "to list the known incidents: paceline incident",
        })
    })?;
    if args.json {
        output.json(selected);
    } else if args.timeline {
        output.print(&format_timeline(selected, &clock, output.paint));
    } else {
        output.print(&incident::format_incident(selected, &all, &clock, output.paint));
    }
    Ok(())
}
