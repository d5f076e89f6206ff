//! Notifications to the instances of a clone (`notify`).

use std::fmt;

/// Phase of a notification.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum NotifyKind {
    /// Before the actions (`pre`).
    Before,
    /// After the actions (`post`).
    After,
    /// The clone's acknowledgement of `pre` (`confirmed-pre`).
    BeforeDone,
    /// The clone's acknowledgement of `post` (`confirmed-post`).
    AfterDone,
}

/// Kind of action that a notification reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum NotifyAbout {
    /// Starts of instances.
    Start,
    /// Stops of instances.
    Stop,
    /// Promotions of instances.
    Promote,
    /// Demotions of instances.
    Demote,
}

impl NotifyKind {
    /// Returns the name of the phase.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            NotifyKind::Before => "pre",
            NotifyKind::After => "post",
            NotifyKind::BeforeDone => "confirmed-pre",
            NotifyKind::AfterDone => "confirmed-post",
        }
    }
}

impl NotifyAbout {
    /// Returns the name of the reported action, as agents receive it.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            NotifyAbout::Start => "start",
            NotifyAbout::Stop => "stop",
            NotifyAbout::Promote => "promote",
            NotifyAbout::Demote => "demote",
        }
    }

    /// Returns the name of the reported action after its end, such as `running` for a start.
    #[must_use]
    pub(crate) fn completed_name(self) -> &'static str {
        match self {
            NotifyAbout::Start => "running",
            NotifyAbout::Stop => "stopped",
            NotifyAbout::Promote => "promoted",
            NotifyAbout::Demote => "demoted",
        }
    }
}

impl fmt::Display for NotifyKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Display for NotifyAbout {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}
