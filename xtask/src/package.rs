//! `cargo xtask package`: builds a Debian package, an RPM with the same content, and a signed apt repository.

use crate::workspace::{build_release, root, run_tool, target_directory, version};
use anyhow::{Context, Result};
use clap::Args;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

#[derive(Args)]
pub struct PackageOptions {
    /// Output directory [default: target/package]
    #[arg(long)]
    out: Option<PathBuf>,
    /// Directory of programs that are already built [default: build them for release]
    #[arg(long)]
    programs: Option<PathBuf>,
    /// GPG key that signs the output directory as an apt repository [default: no repository]
    #[arg(long)]
    pub key: Option<String>,
}

impl PackageOptions {
    /// Returns the output directory.
    pub fn out(&self) -> Result<PathBuf> {
        let out = self.out.clone().unwrap_or_else(|| target_directory().join("package"));
        std::path::absolute(out).context("the output directory has no path")
    }
}

/// Programs in the package, and the directories in which they are installed.
const PROGRAMS: [(&str, &str); 3] =
    [("pacelined", "usr/sbin"), ("paceline", "usr/bin"), ("paceline-arbiter", "usr/sbin")];

const UNITS: &str = "usr/lib/systemd/system";

const DOCUMENTS: &str = "usr/share/doc/paceline";
const COCKPIT: &str = "usr/share/cockpit/paceline";

/// Scripts of the package, with their names in Debian and in RPM. An upgrade does not restart the daemon: operators
/// decide when to do that (docs/operations/upgrade.md). Before the package is removed, the node leaves its cluster in
/// order, and the managed units are disabled. If that fails, their guards stay.
/// Its units stay enabled for the case that the package is installed again.
const SCRIPTS: [(&str, &str, &str); 3] = [
    ("postinst", "post", "systemd-sysusers paceline.conf\nsystemctl daemon-reload"),
    // Debian calls this with `remove`, RPM with the number of installed versions that remain.
    (
        "prerm",
        "preun",
        "case $1 in remove | 0)\n\
         systemctl stop pacelined paceline-arbiter paceline-metrics\n\
         paceline release-units || true ;;\n\
         esac",
    ),
    ("postrm", "postun", "systemctl daemon-reload"),
];

const SUMMARY: &str = "high-availability cluster manager";

const DESCRIPTION: &str = "When a node fails, paceline fences it and restarts its services on another one.\n\
                           It works with OCF and fence agents. Start with /usr/share/doc/paceline/README.md.";

/// Units of the package, from `packaging/`.
const UNIT_FILES: [&str; 5] = [
    "pacelined.service",
    "paceline-arbiter.service",
    "paceline-metrics.service",
    "paceline-reboot.service",
    "paceline-reboot.timer",
];

/// File that administrators may change. Updates of the package keep their changes.
const CONFIG_FILE: &str = "/etc/needrestart/conf.d/paceline.conf";

/// Builds the package. Returns `true` when it is complete.
pub fn run(options: &PackageOptions) -> Result<bool> {
    let programs = match &options.programs {
        Some(programs) => programs.clone(),
        None => build_release()?,
    };
    let out = options.out()?;
    let work = out.join("work");
    if work.exists() {
        fs::remove_dir_all(&work)?;
    }
    let tree = work.join("tree");
    for (program, place) in PROGRAMS {
        let installed = copy_into(&programs.join(program), &tree.join(place), 0o755)?;
        run_tool(Command::new("strip").arg(installed))?;
    }
    for unit in UNIT_FILES {
        copy_into(&root().join("packaging").join(unit), &tree.join(UNITS), 0o644)?;
    }
    for name in ["README.md", "CHANGELOG.md", "SECURITY.md", "LICENSE-APACHE", "LICENSE-MIT"] {
        copy_into(&root().join(name), &tree.join(DOCUMENTS), 0o644)?;
    }
    for name in ["paceline.rules.yml", "paceline.dashboard.json", "paceline.html"] {
        copy_into(&root().join("packaging/prometheus").join(name), &tree.join(DOCUMENTS), 0o644)?;
    }
    for name in ["console.css", "console.js"] {
        copy_into(&root().join("cli/screens/src/console").join(name), &tree.join(COCKPIT), 0o644)?;
    }
    for name in ["docs", "examples"] {
        copy_directory(&root().join(name), &tree.join(DOCUMENTS).join(name))?;
    }
    copy_directory(&root().join("packaging/cockpit"), &tree.join(COCKPIT))?;
    copy_into(&root().join("packaging/firewalld/paceline.xml"), &tree.join("usr/lib/firewalld/services"), 0o644)?;
    let users = tree.join("usr/lib/sysusers.d");
    copy_into(&root().join("packaging/paceline.sysusers"), &users, 0o644)?;
    fs::rename(users.join("paceline.sysusers"), users.join("paceline.conf"))?;
    copy_into(&root().join("packaging/paceline-generator"), &tree.join("usr/lib/systemd/system-generators"), 0o755)?;
    copy_into(&root().join("packaging/needrestart/paceline.conf"), &tree.join("etc/needrestart/conf.d"), 0o644)?;
    add_generated_files(&programs.join("paceline"), &tree)?;
    // Packages that are published need both formats.
    if options.key.is_some() || Command::new("rpmbuild").arg("--version").output().is_ok() {
        build_rpm(&work, &out)?;
    } else {
        println!("no RPM: rpmbuild is not installed (apt install rpm)");
    }
    let package = build_deb(&work, &out)?;
    fs::remove_dir_all(&work)?;
    if let Some(key) = &options.key {
        sign_repository(&out, key)?;
    }
    println!("install it with: apt install {}", package.display());
    Ok(true)
}

/// Copies the files of a directory and of its subdirectories.
fn copy_directory(from: &Path, to: &Path) -> Result<()> {
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            copy_directory(&entry.path(), &to.join(entry.file_name()))?;
        } else {
            copy_into(&entry.path(), to, 0o644)?;
        }
    }
    Ok(())
}

/// Returns a script of the package. It does nothing where systemd does not run, as in a container.
fn script(command: &str) -> String {
    format!("#!/bin/sh\nset -e\n[ -d /run/systemd/system ] || exit 0\n{command}\n")
}

/// Builds the Debian package from the files in `work/tree`.
fn build_deb(work: &Path, out: &Path) -> Result<PathBuf> {
    let tree = work.join("tree");
    let architecture = run_tool(Command::new("dpkg").arg("--print-architecture"))?;
    let (architecture, version) = (architecture.trim(), version()?);
    // The tool reads this file, but needs nothing from it.
    fs::create_dir_all(work.join("debian"))?;
    fs::write(work.join("debian/control"), "")?;
    let mut libraries = Command::new("dpkg-shlibdeps");
    libraries.current_dir(work).arg("-O").args(PROGRAMS.map(|(name, place)| tree.join(place).join(name)));
    let libraries = run_tool(&mut libraries)?;
    let libraries = libraries.trim().trim_start_matches("shlibs:Depends=");
    let control = format!(
        "Package: paceline\nVersion: {version}\nArchitecture: {architecture}\nMaintainer: the paceline authors\n\
         Section: admin\nPriority: optional\nDepends: {libraries}, iproute2, util-linux\n\
         Suggests: resource-agents, fence-agents, drbd-utils, wireguard-tools\n\
         Description: {SUMMARY}\n {}\n",
        DESCRIPTION.replace('\n', "\n ")
    );
    let debian = tree.join("DEBIAN");
    fs::create_dir_all(&debian)?;
    fs::write(debian.join("control"), control)?;
    fs::write(debian.join("conffiles"), format!("{CONFIG_FILE}\n"))?;
    for (name, _, command) in SCRIPTS {
        fs::write(debian.join(name), script(command))?;
        fs::set_permissions(debian.join(name), fs::Permissions::from_mode(0o755))?;
    }
    let package = out.join(format!("paceline_{version}_{architecture}.deb"));
    run_tool(
        Command::new("dpkg-deb").args(["--root-owner-group", "-Zgzip", "-z6", "--build"]).arg(&tree).arg(&package),
    )?;
    Ok(package)
}

/// Builds an RPM from the same files. `rpmbuild` adds the required libraries.
fn build_rpm(work: &Path, out: &Path) -> Result<()> {
    let (version, work) = (version()?, work.display());
    let scripts: String = SCRIPTS.iter().map(|(_, name, command)| format!("%{name}\n{}\n", script(command))).collect();
    let spec = format!(
        "Name: paceline\nVersion: {version}\nRelease: 1\nSummary: {SUMMARY}\nLicense: MIT OR Apache-2.0\n\
         Requires: iproute, util-linux\nSuggests: resource-agents, (fence-agents-all or fence-agents)\n\
         %description\n{DESCRIPTION}\n\
         %install\ncp -a {work}/tree/. %{{buildroot}}\n\
         find %{{buildroot}} -type f -printf '/%%P\\n' | sed 's,^/etc,%%config(noreplace) &,' >files\n\
         {scripts}%files -f files\n%dir /{DOCUMENTS}\n"
    );
    let file = format!("{work}/paceline.spec");
    fs::write(&file, spec)?;
    let settings = [
        format!("_topdir {work}"),
        format!("_rpmdir {}", out.display()),
        "_rpmfilename %{NAME}-%{VERSION}-%{RELEASE}.%{ARCH}.rpm".to_owned(),
        "_binary_payload w3.zstdio".to_owned(),
        // The files stay as they are in the Debian package.
        "__os_install_post %{nil}".to_owned(),
        "debug_package %{nil}".to_owned(),
        "_build_id_links none".to_owned(),
    ];
    let settings = settings.iter().flat_map(|setting| ["--define", setting]);
    run_tool(Command::new("rpmbuild").args(settings).args(["-bb", &file])).map(drop)
}

/// Makes a directory with packages an apt repository. It offers all versions in the directory.
fn sign_repository(directory: &Path, key: &str) -> Result<()> {
    let index = |kind: &str| run_tool(Command::new("apt-ftparchive").args([kind, "."]).current_dir(directory));
    fs::write(directory.join("Packages"), index("packages")?)?;
    fs::write(directory.join("Release"), index("release")?)?;
    gpg(directory, key, &["--output", "InRelease", "--clearsign", "Release"])?;
    gpg(directory, key, &["--output", "paceline.asc", "--export", key])
}

/// Runs `gpg` with a key in a directory.
pub fn gpg(directory: &Path, key: &str, words: &[&str]) -> Result<()> {
    let options = ["--batch", "--yes", "--armor", "--local-user", key];
    run_tool(Command::new("gpg").current_dir(directory).args(options).args(words)).map(drop)
}

/// Shells, and the path at which each looks for completions.
const COMPLETIONS: [(&str, &str); 3] = [
    ("bash", "usr/share/bash-completion/completions/paceline"),
    ("zsh", "usr/share/zsh/vendor-completions/_paceline"),
    ("fish", "usr/share/fish/vendor_completions.d/paceline.fish"),
];

/// Creates completions and manual pages with `paceline generate`.
fn add_generated_files(paceline: &Path, tree: &Path) -> Result<()> {
    let call = |words: &[&str]| run_tool(Command::new(paceline).arg("generate").args(words));
    for (shell, place) in COMPLETIONS {
        let place = tree.join(place);
        fs::create_dir_all(place.parent().context("the path has no directory")?)?;
        fs::write(place, call(&["completions", shell])?)?;
    }
    let manuals = tree.join("usr/share/man");
    let all = manuals.join("all");
    call(&["man", "--out", &all.display().to_string()])?;
    for page in fs::read_dir(&all)? {
        let page = page?.path();
        let section = page.extension().context("the manual page has no section")?.to_string_lossy().into_owned();
        copy_into(&page, &manuals.join(format!("man{section}")), 0o644)?;
    }
    fs::remove_dir_all(&all)?;
    Ok(())
}

/// Copies a file into a directory.
fn copy_into(file: &Path, directory: &Path, mode: u32) -> Result<PathBuf> {
    let name = file.file_name().context("the path has no file name")?;
    fs::create_dir_all(directory)?;
    let place = directory.join(name);
    fs::copy(file, &place).with_context(|| format!("cannot copy {}", file.display()))?;
    fs::set_permissions(&place, fs::Permissions::from_mode(mode))?;
    Ok(place)
}
