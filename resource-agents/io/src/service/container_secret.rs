//! Variables and secrets of a container. All users can read the command line of the engine, and the engine must not
//! use a variable itself, such as another `PATH`. So secrets are passed in files in memory.

use super::SharedState;
use crate::secret::Secrets;
use config::{Container, Mount, ResourceId, SecretSource, is_secret, is_secret_file, secrets_in_line};
use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::PathBuf;
use std::time::{Duration, Instant};

impl SharedState {
    fn secret_directory(&self, resource: &ResourceId) -> PathBuf {
        self.options.directory.with_file_name("container-secrets").join(self.container_name(resource))
    }

    /// Writes the files, and adds the options of the engine to `args`. Returns the variables that the engine needs in
    /// its own environment: a file of variables cannot have values of several lines, such as a private key.
    pub(super) async fn pass_variables(
        &self,
        id: &ResourceId,
        container: &Container,
        args: &mut Vec<String>,
        limit: Duration,
    ) -> Result<BTreeMap<String, String>, String> {
        let (directory, end) = (self.secret_directory(id), Instant::now() + limit);
        let write = |name: &str, text: &str| {
            // The directory protects the file on the host. In the container, the service may run as any user.
            let (file, created) =
                (directory.join(name), DirBuilder::new().recursive(true).mode(0o700).create(&directory));
            let written = created.and_then(|()| fs::write(&file, text));
            let written = written.and_then(|()| fs::set_permissions(&file, Permissions::from_mode(0o644)));
            written
                .map(|()| file.display().to_string())
                .map_err(|error| format!("cannot write {}: {error}", file.display()))
        };
        for (at, mount) in container.mounts.iter().map(|it| Mount::parse(it)).enumerate() {
            let Some(secret) = mount.secret() else { continue };
            let file = write(&format!("mount-{at}"), &Secrets::resolve_parts(secret, end).await?)?;
            args.push(format!("--volume={file}:{}:ro,Z", mount.target));
        }
        args.extend(container.env_files.iter().map(|file| format!("--env-file={file}")));
        let (mut lines, mut engine_env) = (String::new(), BTreeMap::new());
        for (name, written) in &container.env {
            let value = Secrets::resolve_parts(written, end).await?;
            if is_secret_file(name, written) {
                let (file, inside) = (write(name, &value)?, format!("/run/secrets/{name}"));
                args.extend([format!("--volume={file}:{inside}:ro,Z"), format!("--env={name}={inside}")]);
            } else if !is_secret(name) && value == *written && secrets_in_line(written).is_empty() {
                args.push(format!("--env={name}={value}"));
            } else if value.contains(['\n', '\r']) {
                args.push(format!("--env={name}"));
                // The runner reads a whole reference itself, and masks its value.
                engine_env
                    .insert(name.clone(), if SecretSource::is_reference(written) { written.clone() } else { value });
            } else {
                lines += &format!("{name}={value}\n");
            }
        }
        if !lines.is_empty() {
            args.push(format!("--env-file={}", write("variables", &lines)?));
        }
        Ok(engine_env)
    }

    pub(super) fn delete_secret_files(&self, id: &ResourceId) {
        if let Err(error) = fs::remove_dir_all(self.secret_directory(id))
            && error.kind() != io::ErrorKind::NotFound
        {
            tracing::warn!(%error, "cannot delete the secrets of {id}");
        }
    }
}
