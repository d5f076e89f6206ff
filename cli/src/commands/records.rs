//! `paceline audit` and `paceline decisions`

use super::Context;
use super::period::ListOptions;
use api::audit::{AuditRecord, AuditResult};
use api::query::Decision;
use client::{Collected, Failure};
use screens::render::text::{clean, wrap};
use screens::render::time::Clock;
use serde::Serialize;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    #[command(flatten)]
    list: ListOptions,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run_audit(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let period = args.list.period.period()?;
    print_records(args, context, &context.connect()?.collect(period, args.list.count())?, format_request);
    Ok(())
}

pub(crate) fn run_decisions(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let period = args.list.period.period()?;
    let all = context.connect()?.collect(period, args.list.count())?;
    print_records(args, context, &all, format_decision);
    if let Some(last) = all.records.last().filter(|_| !args.json) {
        context.output.line(&format!("For the reasons: paceline simulate --decision {}", last.id));
    }
    Ok(())
}

fn print_records<T: Serialize>(
    args: &Args,
    context: &Context<'_>,
    all: &Collected<T>,
    format: fn(&T, &Clock) -> String,
) {
    let clock = Clock::system();
    context.output.json_or_text(args.json, all, || match &all.records[..] {
        [] => "nothing was recorded\n".to_owned(),
        records => records.iter().map(|it| format(it, &clock)).collect(),
    });
    args.list.cut_note(all.is_cut).into_iter().for_each(|note| context.output.note(note));
    all.silent.values().for_each(|why| context.output.note(&format!("the list may be incomplete: {why}")));
}

fn format_request(record: &AuditRecord, clock: &Clock) -> String {
    let AuditRecord { user, node, .. } = record;
    let login = record.login.as_ref().map(|login| format!("{login} as ")).unwrap_or_default();
    let from = record.from.as_ref().filter(|it| **it != format!("{}@{node}", record.login.as_ref().unwrap_or(user)));
    let from = from.map(|from| format!(", from {from}")).unwrap_or_default();
    let result = match record.result {
        Some(AuditResult::Accepted) => "accepted".to_owned(),
        Some(AuditResult::Applied(revision)) => format!("configuration {revision}"),
        Some(AuditResult::Failed) => "failed".to_owned(),
        Some(AuditResult::Unknown) | None => "result unknown".to_owned(),
    };
    let mut text =
        wrap(&format!("{}  ", clock.second(record.wall_ms)), &format!("{login}{user} on {node}{from}: {result}"));
    text.extend(record.command.iter().map(|command| format!("    command: {}\n", clean(command))));
    text + &format!("    request: {}\n", clean(&record.request))
}

fn format_decision(decision: &Decision, clock: &Clock) -> String {
    let more = (decision.more_actions > 0).then(|| format!("and {} more", decision.more_actions));
    let actions = Vec::from_iter(decision.actions.iter().cloned().chain(more)).join(", ");
    wrap(&format!("{}  ", clock.second(decision.wall_ms)), &format!("{}: {}", decision.id, decision.cause))
        + &wrap("    ", &actions)
}
