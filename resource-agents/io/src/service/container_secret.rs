//! Stored secrets that a container gets as files in memory. The engine would write the value of a variable to its disk.

use super::SharedState;
use crate::secret::Secrets;
use config::{Container, ResourceId, is_secret_file};
use std::fs::{self, DirBuilder, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::PathBuf;
use std::time::Instant;

impl SharedState {
    fn secret_directory(&self, resource: &ResourceId) -> PathBuf {
        self.options.directory.with_file_name("container-secrets").join(self.container_name(resource))
    }

    /// Writes the files, and returns the options of the engine that mount them and set their variables.
    pub(super) async fn write_secret_files(
        &self,
        id: &ResourceId,
        container: &Container,
    ) -> Result<Vec<String>, String> {
        let mut env = container.env.clone();
        env.retain(|name, value| is_secret_file(name, value));
        Secrets::resolve_env(&mut env, Instant::now()).await?;
        let directory = self.secret_directory(id);
        let write = |(name, value): (&String, &String)| {
            // The directory protects the file on the host. In the container, the service may run as any user.
            DirBuilder::new().recursive(true).mode(0o700).create(&directory)?;
            let (file, inside) = (directory.join(name), format!("/run/secrets/{name}"));
            fs::write(&file, value)?;
            fs::set_permissions(&file, Permissions::from_mode(0o644))?;
            Ok([format!("--volume={}:{inside}:ro,Z", file.display()), format!("--env={name}={inside}")])
        };
        let options: io::Result<Vec<_>> = env.iter().map(write).collect();
        options.map(|it| it.concat()).map_err(|error| format!("cannot write to {}: {error}", directory.display()))
    }

    pub(super) fn delete_secret_files(&self, id: &ResourceId) {
        if let Err(error) = fs::remove_dir_all(self.secret_directory(id))
            && error.kind() != io::ErrorKind::NotFound
        {
            tracing::warn!(%error, "cannot delete the secrets of {id}");
        }
    }
}
