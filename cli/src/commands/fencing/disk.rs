//! `paceline fencing disk`: shared disks for SBD fencing messages.

use super::Context;
use crate::commands::question::{NODE_DIRECTORY, Subject};
use crate::commands::run_options::{RunOptions, always_waits};
use client::Failure;
use config::{format_duration, parse_duration};
use fencing::sbd::DiskTimeouts;
use fencing_agents::sbd::device::{Content, Device, prepare_disk, read_content};
use nix::unistd::{AccessFlags, access};
use serde_json::{Value, json};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

#[derive(clap::Subcommand, Debug)]
pub(crate) enum DiskCommand {
    /// Prepare disks for messages, as `sbd create` does; their content is lost
    #[command(mut_args(always_waits))]
    Create {
        /// One to three disks that all nodes share
        #[arg(value_name = "DISK", required = true, num_args = 1..=3)]
        disks: Vec<PathBuf>,
        /// Timeout after which a node's watchdog resets it
        #[arg(long, value_parser = parse_duration, default_value = "5s", value_name = "TIME")]
        watchdog: Duration,
        /// Time after which a fencing message counts as executed (default: twice the watchdog timeout)
        #[arg(long, value_parser = parse_duration, value_name = "TIME")]
        msgwait: Option<Duration>,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Show the nodes that have a slot, and their messages
    Show {
        /// Disks to show
        #[arg(value_name = "DISK", required = true)]
        disks: Vec<PathBuf>,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

pub(super) fn run(command: DiskCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        DiskCommand::Create { disks, watchdog, msgwait, how } => {
            let timeouts = timeouts(watchdog, msgwait)?;
            // Ask all questions before any disk is changed.
            for disk in &disks {
                let danger = data_loss_warning(disk, read_content(disk).map_err(|why| disk_failure(disk, &why))?);
                if how.dry_run {
                    access(disk, AccessFlags::W_OK).map_err(|error| Failure::cannot("write", disk, error))?;
                    context.output.print(&danger.unwrap_or_default());
                } else if let Some(danger) = danger.filter(|_| !how.yes) {
                    let path = disk.display().to_string();
                    Subject::of_host(NODE_DIRECTORY).confirm_by_text(
                        &danger,
                        "the name of the disk",
                        &path,
                        &format!("{path} was not changed"),
                    )?;
                }
            }
            if how.dry_run {
                return context
                    .end_dry_run(&format!("prepare {} for messages", api::format_count(disks.len(), "disk")));
            }
            for disk in &disks {
                prepare_disk(disk, timeouts).map_err(|why| disk_failure(disk, &why))?;
                context.output.line(&format!("{} is ready for messages to up to 255 nodes", disk.display()));
            }
            Ok(())
        }
        DiskCommand::Show { disks, json } => {
            let mut values = Vec::new();
            for disk in &disks {
                let (text, value) = format_disk(disk).map_err(|why| disk_failure(disk, &why))?;
                if json { values.push(value) } else { context.output.print(&text) }
            }
            if json {
                context.output.json(&values);
            }
            Ok(())
        }
    }
}

fn disk_failure(disk: &Path, why: &str) -> Failure {
    Failure::refused(format!("{}: {why}", disk.display()))
}

fn timeouts(watchdog: Duration, msgwait: Option<Duration>) -> Result<DiskTimeouts, Failure> {
    let message = msgwait.unwrap_or(watchdog * 2);
    // The daemon of sbd does not start with shorter timeouts on a disk, and does not report why.
    if [watchdog, message].iter().any(|time| time.subsec_nanos() > 0 || !(5..=86_400).contains(&time.as_secs())) {
        return Err(Failure::usage("timeouts must be whole seconds, from 5 s to one day"));
    }
    if message < watchdog * 2 {
        let failure = Failure::usage("a node could still run when the others treat it as off");
        return Err(failure.hint(format!("--msgwait must be at least {}", format_duration(watchdog * 2))));
    }
    Ok(DiskTimeouts { watchdog, message, ..DiskTimeouts::default() })
}

/// Returns a warning if this content would be lost.
fn data_loss_warning(disk: &Path, content: Content) -> Option<String> {
    let disk = disk.display();
    match content {
        Content::Nothing => None,
        Content::Slots(nodes) if nodes.is_empty() => None,
        Content::Slots(nodes) => Some(format!(
            "{disk} has messages for {}. They and their slots will be deleted: a node that runs now would not\n\
             read new messages, and would continue to run. Stop the cluster on these nodes first.\n",
            nodes.join(", ")
        )),
        Content::Other => Some(format!("{disk} is not empty. Its content will be lost.\n")),
    }
}

/// Formats the timeouts and slots of a disk, as text and as JSON.
fn format_disk(disk: &Path) -> Result<(String, Value), String> {
    let device = Device::open(disk)?;
    let DiskTimeouts { watchdog, message, .. } = device.header.timeouts;
    let (watchdog_ms, msgwait_ms, mut slots) = (config::to_millis(watchdog), config::to_millis(message), Vec::new());
    let (watchdog, message) = (format_duration(watchdog), format_duration(message));
    let mut text = format!("{}: watchdog {watchdog}, msgwait {message}\n", disk.display());
    for (slot, name) in device.slots()? {
        let message = device.message(slot, &name)?;
        let (kind, from) = message.as_ref().map(|it| (it.kind.to_string(), &it.from)).unzip();
        slots.push(json!({ "node": name, "message": kind, "from": from }));
        let detail = match message {
            Some(message) if message.from.is_empty() => message.kind.to_string(),
            Some(message) => format!("{} from {}", message.kind, message.from),
            None => "an unknown message".to_owned(),
        };
        writeln!(text, "  {name}  {detail}").expect("a String takes all text");
    }
    let disk = disk.display().to_string();
    Ok((text, json!({ "disk": disk, "watchdog_ms": watchdog_ms, "msgwait_ms": msgwait_ms, "slots": slots })))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_is_not_obeyed_before_the_watchdog_has_done_its_work() {
        let seconds = Duration::from_secs;
        assert_eq!(timeouts(seconds(5), None).unwrap(), DiskTimeouts::default());
        assert!(timeouts(seconds(10), Some(seconds(10))).is_err());
        assert!(timeouts(Duration::from_millis(5500), None).is_err());
        assert!(timeouts(seconds(0), None).is_err());
    }

    #[test]
    fn a_disk_in_use_is_not_emptied_without_a_question() {
        let disk = Path::new("/dev/sdb");
        let question = data_loss_warning(disk, Content::Slots(vec!["alpha".to_owned(), "beta".to_owned()])).unwrap();
        assert!(question.starts_with("/dev/sdb has messages for alpha, beta."), "{question}");
        assert!(data_loss_warning(disk, Content::Other).is_some());
        assert_eq!(
            (data_loss_warning(disk, Content::Nothing), data_loss_warning(disk, Content::Slots(Vec::new()))),
            (None, None)
        );
    }
}
