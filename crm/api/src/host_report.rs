//! Result of the check of a host for a new cluster file.

use crate::image::FoundImages;
use config::{AlertId, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// Timeout for the reports of all members. A check of a fence device or a container engine may take 20 seconds.
pub const REPORT_TIMEOUT: Duration = Duration::from_secs(30);

/// Problems that one member found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct HostReport {
    /// Resources whose agent, unit, program or image is missing, with a description.
    pub resources: BTreeMap<ResourceId, String>,
    /// Alerts whose program is missing, with a description.
    pub alerts: BTreeMap<AlertId, String>,
    /// Errors of fence devices, without secrets.
    pub devices: Vec<String>,
    /// Errors of OCF agents (`validate-all`) for resources that would start on this node, without secrets.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rejections: Vec<String>,
    /// Results of `validate-all` that do not refuse the file.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// `true` if the daemon would not start at boot.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_disabled: bool,
    /// Container images of new resources.
    #[serde(default, skip_serializing_if = "FoundImages::is_empty")]
    pub images: FoundImages,
}
