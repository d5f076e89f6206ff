//! `paceline health`

use super::Context;
use crate::client::REPLY_TIMEOUT;
use crate::failure::Failure;
use crate::render::health::{Health, check_health};
use api::control::{ControlRequest, ControlResponse};

/// Exit status of a check plugin for an unknown state.
const UNKNOWN: u8 = 3;

/// Prints the state of the cluster in one line. Returns the exit status of a check plugin.
pub(super) fn run(context: &Context<'_>) -> u8 {
    let asked = context.connect().and_then(|mut client| client.request(&ControlRequest::Status, REPLY_TIMEOUT));
    let asked = asked.and_then(|response| match response {
        ControlResponse::Summary(summary) => Ok(summary),
        other => Err(Failure::unexpected(&other)),
    });
    match asked {
        Ok(summary) => {
            let (health, line): (Health, String) = check_health(&summary);
            context.output.line(&line);
            health as u8
        }
        // Monitoring systems do not show standard error.
        Err(failure) => {
            context.output.line(&format!("UNKNOWN: {}", failure.to_string().replace(['\n', '|'], " ")));
            UNKNOWN
        }
    }
}
