//! The cluster file: its settings, and what remains of earlier files.

pub(crate) mod advice;
pub(crate) mod definitions;
pub(crate) mod memo;
pub(crate) mod proposed_file;
pub(crate) mod relocation;
pub(crate) mod removed;
pub(crate) mod revision;
pub(crate) mod service_name;
pub(crate) mod settings;
