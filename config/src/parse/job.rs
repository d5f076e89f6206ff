//! Parser of `[jobs.NAME]`.

use super::fields::Fields;
use crate::id::{JobId, ResourceId};
use crate::job::{Job, Schedule};
use crate::option::JOB;
use crate::report::Report;
use std::collections::BTreeMap;

pub(super) fn read(file: &Fields<'_>, report: &mut Report<'_>) -> BTreeMap<JobId, Job> {
    let mut jobs = BTreeMap::new();
    for (name, table) in file.named_tables("jobs") {
        let fields = Fields::read(&JOB, name.value, name.span.clone(), table, report);
        let name = super::parse_name(name, "job", JobId::new, report).map(|name| name.value);
        let schedule = read_schedule(&fields, report);
        // Missing options and invalid references are reported elsewhere.
        let with = fields.text("with").and_then(|with| ResourceId::new(with.value).ok());
        let (Some(name), Some(schedule), Some(with)) = (name, schedule, with) else { continue };
        let text = |option| fields.text(option).map(|text| text.value.to_owned());
        let run = text("run").unwrap_or_default();
        let (env, timeout) = (super::to_map(fields.pairs("env")), fields.duration("timeout"));
        let snapshot = fields.bool("snapshot");
        if snapshot && !file.named_tables("volumes").iter().any(|(name, _)| name.value == with.as_str()) {
            let message = format!("{} has `snapshot`, so `with` must name a volume", fields.subject);
            report.error(fields.span_of("with"), message, None);
        }
        let job = Job { name: name.clone(), run, schedule, with, snapshot, user: text("user"), env, timeout };
        jobs.insert(name, job);
    }
    jobs
}

fn read_schedule(fields: &Fields<'_>, report: &mut Report<'_>) -> Option<Schedule> {
    let zone = fields.text("time-zone");
    if let Some(zone) = zone.as_ref().filter(|zone| !Schedule::is_time_zone(zone.value)) {
        let hint = "write a name of the IANA database, such as \"Europe/Berlin\"; to see yours: timedatectl";
        report.error(zone.span.clone(), format!("there is no time zone {:?}", zone.value), Some(hint.to_owned()));
    }
    let times = fields.text("schedule")?;
    match Schedule::new(times.value, zone.map_or("UTC", |zone| zone.value)) {
        Ok(schedule) => Some(schedule),
        Err(error) => {
            let hint = "write a time of day, such as \"02:30\", or a cron pattern, such as \"30 2 * * 1-5\"";
            report.error(times.span, format!("{:?} is not a schedule: {error}", times.value), Some(hint.to_owned()));
            None
        }
    }
}
