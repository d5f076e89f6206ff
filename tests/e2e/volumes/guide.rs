//! Runs the pages about volumes, and takes a compose application from bare hosts through a power cut.

use super::site::{Site, THREE, TOKEN};
use crate::guides::documents::read_files;
use crate::guides::stacks::manager::Manager;
use crate::guides::stacks::testbed::Testbed;
use crate::harness::page::{Part, read_parts};
use crate::harness::programs::run;

const PAGES: [&str; 3] = [
    include_str!("../../../docs/volumes.md"),
    include_str!("../../../docs/volumes/backups.md"),
    include_str!("../../../docs/volumes/operations.md"),
];

/// Builds an image whose user can write only to `/www/files`. It has a file there, and stores each query as another.
const IMAGE: &str = r#"mkdir -p image/bin image/www/cgi-bin image/www/files && cd image && cp /bin/busybox bin && bin/busybox --install bin
printf '#!/bin/sh\necho; cd /www/files && touch "$QUERY_STRING" && sync && ls\n' >www/cgi-bin/put && chmod +x www/cgi-bin/put
touch www/files/first && chown -R 33 www/files
tar -c . | podman import --quiet --change USER=33 --change STOPSIGNAL=SIGKILL - localhost/uploads:1"#;

const COMPOSE: &str = "name: shop
services:
  web:
    image: localhost/uploads:1
    command: /bin/httpd -f -p 8080 -h /www
    ports: ['8080:8080']
    volumes: ['uploads:/www/files']
volumes: { uploads: }";

fn with_site(test: fn(&Site) -> Result<(), String>) -> Result<(), String> {
    let site = Site::start(&THREE, Manager::Paceline, 2 * TOKEN)?;
    test(&site).map_err(|error| site.explain(error))
}

pub fn pages() -> Result<(), String> {
    with_site(|site| {
        for page in PAGES {
            read_files(page).into_iter().try_for_each(|(name, text)| site.machines.write("alpha", name, text))?;
            for part in read_parts(page) {
                let Part::Command { node, step } = part else { continue };
                println!("{node}# {}", step.command);
                let result = site.on(node, &step.command);
                step.check(result.is_ok(), &result.unwrap_or_else(|it| it))?;
                if step.command.contains("300M") {
                    check_grown_volume(site)?;
                }
            }
        }
        site.machines
            .shell_on_each("test -z \"$(ls /var/lib/paceline-volumes; dmsetup table | grep paceline; losetup)\"")
    })
}

/// Checks a growth, and what the pages promise without showing it.
fn check_grown_volume(site: &Site) -> Result<(), String> {
    site.wait_for("the growth", || site.on("alpha", "df -m /srv/notes | grep -E ' 2[6-9][0-9] '"))?;
    site.on("alpha", "paceline volume compare notes --wait")?;
    // A user reaches neither copy, and cannot keep the volume from moving.
    let user = "setpriv --reuid=65534 --regid=65534 --clear-groups";
    let connect = format!("{user} socat - TCP:169.254.77.$at:17700,connect-timeout=2 2>&1");
    site.on("alpha", &format!("for at in 2 3; do {connect} | grep 'timed out' || exit; done"))?;
    site.on(
        "alpha",
        &format!("{user} unshare --map-root-user --mount sleep 900 >/dev/null 2>&1 & sleep 3; kill -0 $!"),
    )?;
    site.on("alpha", "paceline volume move notes beta && paceline volume move notes alpha")?;
    // An error of the file system leads to a check.
    site.on("alpha", "echo test >/sys/fs/ext4/drbd700/trigger_fs_error")?;
    site.wait_for("a recovery", || site.on("alpha", "paceline events | grep 'not writable'"))?;
    site.wait_until_idle()?;
    let [node, _] = site.wait_until_protected("notes")?;
    site.on(node, "grep -x 0 /sys/fs/ext4/drbd700/errors_count && grep hello /srv/notes/letters/letter").map(drop)
}

/// Then all hosts lose power, and one with a copy stays off. The operator follows the advice of `status`.
pub fn compose_application() -> Result<(), String> {
    with_site(|site| {
        site.machines.model.nodes.iter().try_for_each(|it| site.on(it, &format!("{IMAGE}; sync")).map(drop))?;
        site.machines.write("alpha", "compose.yaml", COMPOSE)?;
        let imported = site.machines.shell("alpha", "cd /srv/page && paceline config import compose.yaml")?;
        site.apply(&imported.replace("\"10G\"", "\"100M\"\nreplace-after = \"20s\""))?;
        let upload = |node: &str, name: &str, expected: &str| {
            let number = 1 + THREE.nodes.iter().position(|it| *it == node).unwrap_or_default();
            let url = format!("10.77.0.{number}:8080/cgi-bin/put?{name}");
            let files = site.wait_for("an upload", || {
                run("ip", &["netns", "exec", &site.machines.network, "curl", "-sfm9", &url])
            })?;
            (Vec::from_iter(files.split_whitespace()).join(" ") == expected)
                .then_some(())
                .ok_or(format!("{node} has {files:?}"))
        };
        let [first, second] = site.wait_until_protected("shop-data")?;
        upload(first, "one", "first one")?;
        site.machines.cut_power(first)?;
        upload(second, "two", "first one two")?;
        let [_, spare] = site.wait_until_protected("shop-data")?;
        [second, spare].iter().try_for_each(|it| site.machines.cut_power(it))?;
        for node in [first, spare] {
            site.machines.boot(node)?;
            site.wait_for("a boot", || site.on(node, "systemctl start --no-block pacelined"))?;
        }
        let command = format!("paceline volume force shop-data {spare}");
        let advice = format!("paceline status | tr -s ' \\n' ' ' | grep 'waiting for {second}.*{command}'");
        site.wait_for("the advice", || site.run(&advice))?;
        site.run(&format!("{command} --yes"))?;
        upload(spare, "three", "first one three two")?;
        site.bring_back()?;
        site.wait_until_protected("shop-data").map(drop)
    })
}
