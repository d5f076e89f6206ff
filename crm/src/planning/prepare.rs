//! Rules that prepare the situation which the scheduler gets. It decides with them, so they change where resources run.

pub(super) mod configuration;
pub(super) mod failed_copies;
pub(super) mod guest;
pub(super) mod images;
pub(super) mod instances;
pub(super) mod last_choice;
pub(super) mod links;
pub(super) mod restart;
pub(crate) mod roll_out;
pub(super) mod settings;
pub(super) mod status;
pub(super) mod survivors;
