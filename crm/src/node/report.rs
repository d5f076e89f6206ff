//! Events, alerts and risks.

pub(super) mod alerts;
pub(super) mod announcer;
pub(super) mod blackout;
pub(super) mod problem_alerts;
pub(super) mod risks;
pub(super) mod running_services;
pub(super) mod status_line;
