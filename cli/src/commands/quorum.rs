//! `paceline quorum status` and `force`

use super::Context;
use super::question::Subject;
use super::run_options::RunOptions;
use api::control::{ControlRequest, ControlResponse};
use api::join_names;
use client::{Failure, REPLY_TIMEOUT, print_error_text};
use config::NodeId;
use screens::render::quorum::{self, QuorumState};
use screens::render::time::Clock;
use std::collections::BTreeSet;

/// Text that the user must type to confirm.
const OATH: &str = "the others are off";

#[derive(clap::Subcommand, Debug)]
pub(crate) enum QuorumCommand {
    /// Show the votes, and the quorum options with their present effect; exit status 4 without quorum
    Status {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Let this partition continue without quorum, if the other nodes are lost for long
    ///
    /// For disasters: more than half of the votes are lost, and you know that the lost nodes run nothing. Only the
    /// votes of this partition count from then on. If a lost node still runs, two copies of a service write to the same
    /// data and destroy it, and the changes of the other partition are dropped. The cluster records who forced quorum
    /// and when, and ends this state when a majority of all nodes is online again. Switch the lost nodes on only when
    /// they have a network to this partition: they do not know of the command, and may have quorum on their own.
    #[command(mut_arg("yes", |it| it.help("Same as --yes-the-others-are-off, unless --fence-the-others is given")))]
    Force {
        /// Confirm without being asked that all offline nodes are off
        #[arg(long, conflicts_with = "fence_the_others")]
        yes_the_others_are_off: bool,
        /// Do not confirm: the cluster switches off all offline nodes before it starts any service, and leaves them off
        #[arg(long)]
        fence_the_others: bool,
        #[command(flatten)]
        how: RunOptions,
    },
}

pub(crate) fn run(command: &QuorumCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        QuorumCommand::Status { json } => show_quorum(*json, context),
        QuorumCommand::Force { yes_the_others_are_off, fence_the_others, how } => {
            force_quorum(RunOptions { yes: how.yes || *yes_the_others_are_off, ..*how }, *fence_the_others, context)
        }
    }
}

fn show_quorum(json: bool, context: &Context<'_>) -> Result<(), Failure> {
    let response = context.connect()?.request(&ControlRequest::Quorum, REPLY_TIMEOUT)?;
    let ControlResponse::Quorum { quorum, view, members, setting } = &response else {
        return Err(Failure::unexpected(&response));
    };
    let sight = QuorumState { quorum, view, members, setting };
    let text = || quorum::format_quorum(&sight, &Clock::system(), context.output.paint);
    context.output.json_or_text(json, &response, text);
    if quorum.quorate {
        Ok(())
    } else {
        Err(Failure::not_quorate("this partition has no quorum").hint(
            "check the offline nodes and the network between the nodes; if the nodes are lost for long, see: paceline \
             quorum force --help",
        ))
    }
}

fn force_quorum(how: RunOptions, fence: bool, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let response = client.request(&ControlRequest::Quorum, REPLY_TIMEOUT)?;
    let ControlResponse::Quorum { quorum, members, setting, .. } = &response else {
        return Err(Failure::unexpected(&response));
    };
    if quorum.quorate {
        return Err(
            Failure::refused("quorum was not forced: this partition is quorate").hint("see: paceline quorum status")
        );
    }
    let given_up: BTreeSet<NodeId> = setting.nodes.keys().filter(|node| !members.contains(*node)).cloned().collect();
    let (here, away) = (join_names(members), join_names(&given_up));
    let without = if given_up.is_empty() { String::new() } else { format!(" without {away}") };
    let mut meaning = format!("{here} would continue{without}.\n");
    if quorum.votes == 0 && !quorum.blank.is_empty() {
        meaning
            .push_str("Only the cluster file is left: standby, disabled resources, moves and attributes are lost.\n");
        meaning.push_str("Revoked certificates become valid: revoke them again, or restore a backup instead.\n");
    }
    if client.request_config().is_ok_and(|it| !it.written.constraints.tickets.is_empty()) {
        meaning.push_str("This site loses its tickets: grant them again if no other site has them.\n");
    }
    if fence && !given_up.is_empty() {
        meaning.push_str(&format!("No service is started before these nodes are switched off: {away}.\n"));
    } else if !given_up.is_empty() {
        meaning.push_str(&format!(
            "These nodes may still run: {away}. You confirm that they are off.\n\
             If one of them still runs, two copies of a service will write to the same data\n\
             and destroy it. Check the hosts, or pull their power plugs, before you continue;\n\
             or let the cluster fence them: --fence-the-others\n"
        ));
    }
    if !given_up.is_empty() {
        meaning.push_str("Switch them on again only when they have a network to this partition.\n");
        meaning.push_str("Nodes that were added without this partition are unknown here: switch them off by hand.\n");
        meaning.push_str("This is recorded, and ends when a majority of all nodes is online again.\n");
    }
    if how.yes || how.dry_run || fence {
        print_error_text(&meaning);
    } else {
        let confirmed = Subject::of_daemon(&mut client)?.confirm_by_text(
            &meaning,
            &format!("{OATH:?}"),
            OATH,
            "quorum was not forced",
        );
        confirmed.map_err(|it| it.hint("if you are certain, add --yes-the-others-are-off; or --fence-the-others"))?;
    }
    let done = format!("{here} continues{without}");
    how.request_recovery(&mut client, &ControlRequest::ForceQuorum { given_up, fence }, &done, context)
}
