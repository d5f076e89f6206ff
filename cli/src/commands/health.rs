//! `paceline health`

use super::Context;
use crate::render::health::{Health, check_health};

/// Exit status of a check plugin for an unknown state.
const UNKNOWN: u8 = 3;

/// Prints the state of the cluster in one line. Returns the exit status of a check plugin.
pub(super) fn run(context: &Context<'_>) -> u8 {
    match context.connect().and_then(|mut client| client.request_status()) {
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
