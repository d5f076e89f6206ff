//! Tests of what users and other programs see: commands, screens, alerts and access.

pub mod access;
pub mod alerts;
pub mod api;
pub mod command;
pub mod command_errors;
pub mod console;
pub mod conventions;
pub mod edit;
pub mod explain;
pub mod incident;
pub mod input;
pub mod marked_password;
pub mod monitoring;
pub mod on_call;
pub mod operator;
pub mod outages;
pub mod records;
pub mod risks;
pub mod secrets;
pub mod security;
pub mod stored_secrets;
pub mod terminal;
