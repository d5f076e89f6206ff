//! Stored secrets, as clients see them: without their values.

use config::{SecretId, SecretUser};
use serde::{Deserialize, Serialize};

/// Secret that the cluster stores or needs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SecretReport {
    /// Name of the secret.
    pub name: SecretId,
    /// `false` if the value is missing, for example after a restore without secrets.
    pub is_set: bool,
    /// Resources, fence devices and alerts that refer to the secret.
    pub users: Vec<SecretUser>,
}
