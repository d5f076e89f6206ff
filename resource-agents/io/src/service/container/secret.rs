//! Variables and secrets of a container. All users can read the command line of the engine, and the engine must not
//! use a variable itself, such as another `PATH`. So secrets are passed in files in memory. Both engines also store the
//! variables of a container on their disks. podman therefore gets only the names of secrets that it looks up there.

use crate::program::quote;
use crate::secret::Secrets;
use crate::service::SharedState;
use config::{
    Container, Engine, Mount, ResourceId, SecretSource, is_private, is_secret, is_secret_file, secrets_in_line,
};
use futures_util::future::join_all;
use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, Permissions};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::io;
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

impl SharedState {
    fn secret_directory(&self, resource: &ResourceId) -> PathBuf {
        self.options.directory.with_file_name("container-secrets").join(self.container_name(resource))
    }

    /// Writes the files, and adds the options of the engine to `args`. Returns the variables that the engine needs in
    /// its own environment: for Docker, a file of variables cannot have values of several lines, such as a private key.
    pub(in crate::service) async fn pass_variables(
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
        let mut registrations = Vec::new();
        for (at, (name, written)) in container.env.iter().enumerate() {
            let value = Secrets::resolve_parts(written, end).await?;
            let is_password = is_secret(name) || value != *written || !secrets_in_line(written).is_empty();
            if is_secret_file(name, written) {
                let (file, inside) = (write(name, &value)?, format!("/run/secrets/{name}"));
                args.extend([format!("--volume={file}:{inside}:ro,Z"), format!("--env={name}={inside}")]);
            } else if value.is_empty() || value == *written && !is_private(name, &value) {
                args.push(format!("--env={name}={value}"));
            } else if container.engine == Engine::Podman && (is_password || value.contains(['\n', '\r'])) {
                let file = write(&format!("variable-{at}"), &value)?;
                let secret = format!("paceline-{:016x}", BuildHasherDefault::<DefaultHasher>::new().hash_one(&file));
                args.push(format!("--secret={secret},type=env,target={name}"));
                let driver = format!("--driver-opts=lookup=cat {},store=true,delete=true,list=true", quote(&file));
                let words = ["secret", "create", "--driver=shell", &driver, &secret, &file].map(str::to_owned);
                registrations.push(words.to_vec());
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
        self.register_secrets(container, &registrations, limit).await;
        Ok(engine_env)
    }

    /// Runs these commands of podman. One fails for a name that an earlier start has registered; other failures show in
    /// the start. podman writes its list of secrets in place, and cannot read the empty file that a power cut may
    /// leave.
    async fn register_secrets(&self, container: &Container, commands: &[Vec<String>], limit: Duration) {
        let no_env = BTreeMap::new();
        let run = |words: &Vec<String>| self.run_engine(container, &no_env, words.clone(), limit);
        if join_all(commands.iter().map(run)).await.iter().any(|it| it.stderr.contains("unexpected end of JSON")) {
            let root = run(&["info", "--format={{.Store.GraphRoot}}"].map(str::to_owned).into()).await.stdout;
            let list = Path::new(root.trim()).join("secrets/secrets.json");
            if fs::metadata(&list).is_ok_and(|it| it.len() == 0) && fs::remove_file(&list).is_ok() {
                join_all(commands.iter().map(run)).await;
            }
        }
    }

    /// Deletes the specification that podman has written for the runtime, because it has the values of secrets. Only
    /// the start reads it.
    pub(in crate::service) async fn delete_specification(
        &self,
        id: &ResourceId,
        container: &Container,
        limit: Duration,
    ) {
        let words =
            ["container", "inspect", "--format={{.OCIConfigPath}}", &self.container_name(id)].map(str::to_owned);
        let path = self.run_engine(container, &BTreeMap::new(), words.to_vec(), limit).await.stdout;
        if let Err(error) = fs::remove_file(path.trim()) {
            tracing::warn!(%error, "podman keeps the secrets of {id} on its disk until the stop");
        }
    }

    pub(in crate::service) fn delete_secret_files(&self, id: &ResourceId) {
        if let Err(error) = fs::remove_dir_all(self.secret_directory(id))
            && error.kind() != io::ErrorKind::NotFound
        {
            tracing::warn!(%error, "cannot delete the secrets of {id}");
        }
    }
}
