//! `paceline quorum status` and `force`

use super::Context;
use crate::client::REPLY_TIMEOUT;
use crate::failure::Failure;
use crate::output::{NO_TERMINAL, prompt};
use crate::render::quorum::{self, QuorumState};
use crate::render::time::Clock;
use api::control::{ControlRequest, ControlResponse};
use api::join_names;
use config::NodeId;
use std::collections::BTreeSet;
use std::io::Write;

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
    Force {
        /// Confirm without being asked that all offline nodes are off
        #[arg(long, conflicts_with = "fence_the_others")]
        yes_the_others_are_off: bool,
        /// Do not confirm: the cluster switches off all offline nodes before it starts any service, and leaves them off
        #[arg(long)]
        fence_the_others: bool,
    },
}

pub(crate) fn run(command: &QuorumCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        QuorumCommand::Status { json } => show_quorum(*json, context),
        QuorumCommand::Force { yes_the_others_are_off, fence_the_others } => {
            force_quorum(*yes_the_others_are_off, *fence_the_others, context)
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

fn force_quorum(sworn: bool, fence: bool, context: &Context<'_>) -> Result<(), Failure> {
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
    let _ = std::io::stderr().write_all(meaning.as_bytes());
    if !sworn && !fence {
        confirm_others_off()?;
    }
    let done = format!("{here} continues{without}");
    context.request_change_with(&mut client, &ControlRequest::ForceQuorum { given_up, fence }, &done, None)
}

fn confirm_others_off() -> Result<(), Failure> {
    let hint = "if you are certain, add --yes-the-others-are-off; or --fence-the-others";
    match prompt(&format!("Type \"{OATH}\" to confirm: ")) {
        Some(answer) if answer == OATH => Ok(()),
        Some(_) => Err(Failure::refused("not confirmed: quorum was not forced")),
        None => Err(Failure::usage(NO_TERMINAL).hint(hint)),
    }
}
