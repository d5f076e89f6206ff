//! The table `[volumes.NAME]`. Before the other tables are read, it becomes a resource in a promotable clone, and its
//! users get constraints.

use super::built_in::{build, insert, text};
use super::fields::Fields;
use crate::agent::{AgentRef, Service};
use crate::built_in::{BUILT_IN, Shape};
use crate::mount::{Mount, is_within};
use crate::option::VOLUME;
use crate::report::Report;
use crate::volume::{MAX_SIZE, MAX_VOLUMES, MIN_SIZE, format_size, parse_size};
use crate::written::{Resource, ResourceKind};
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::{Path, PathBuf};
use toml::Spanned;
use toml::de::{DeArray, DeTable, DeValue};

/// Maximum length of a name. Those of devices contain it.
const MAX_NAME: usize = 40;

/// Directories that a volume must not hide, and directories in which it cannot be.
const HIDDEN: [&str; 4] = ["/usr/bin", "/etc/paceline", "/var/lib/paceline", "/var/lib/paceline-volumes"];
const FORBIDDEN: [&str; 7] = ["/dev", "/proc", "/sys", "/run", "/boot", HIDDEN[2], HIDDEN[3]];

type Value<'a> = Spanned<DeValue<'a>>;

/// Volume whose resource is not written yet.
struct Draft<'a> {
    span: Range<usize>,
    mount: Option<String>,
    params: DeTable<'a>,
    avoid: Vec<Value<'a>>,
    /// Volume whose nodes this one follows, because a service needs both.
    leader: Option<String>,
}

/// Adds the resources and constraints of all volumes.
pub(super) fn expand<'a>(file: &mut DeTable<'a>, report: &mut Report<'_>) {
    let agent = BUILT_IN.iter().find(|kind| kind.shape == Shape::Volume).expect("volumes have a row").name;
    for (_, table) in tables(file, "resources").chain(tables(file, "templates")) {
        if let Some(value) = table.get("agent").filter(|it| it.get_ref().as_str() == Some(agent)) {
            let hint = "write [volumes.NAME] with `size` and `mount`".to_owned();
            report.error(value.span(), "a volume has a table of its own".to_owned(), Some(hint));
        }
    }
    let mut volumes = BTreeMap::new();
    for (name, table) in tables(file, "volumes") {
        let is_taken = ["resources", "groups", "clones"].iter().any(|it| find(file, it, name.get_ref()).is_some());
        let draft = read(name, table, &volumes, report);
        if is_taken {
            report.error(name.span(), format!("`{name}` is already the name of a resource, group or clone"), None);
        } else {
            volumes.insert(name.get_ref().to_string(), draft);
        }
    }
    for ((kind, user), needs) in find_users(file, &mut volumes, report) {
        let table = file.get_mut(kind).and_then(|it| as_table_mut(as_table_mut(it)?.get_mut(user.as_str())?));
        let Some(table) = table else { continue };
        let mut all = Vec::from_iter(values(table, "with-promoted").cloned());
        all.extend(needs.iter().map(|(name, span)| Spanned::new(span.clone(), text(&clone_name(name)))));
        let span = all[0].span();
        table.insert(Spanned::new(span.clone(), "with-promoted".into()), Spanned::new(span, list(all)));
        let first = needs.keys().map(|it| volumes[it].leader.as_ref().unwrap_or(it).clone()).min();
        let leaders = Vec::from_iter(needs.keys().map(|it| volumes[it].leader.as_ref().unwrap_or(it).clone()));
        for (name, it) in volumes.iter_mut().filter(|(name, it)| leaders.contains(it.leader.as_ref().unwrap_or(name))) {
            it.leader = first.clone().filter(|it| it != name);
        }
    }
    for (name, Draft { span, mut params, avoid, leader, .. }) in volumes {
        let locate = |table: DeTable<'a>| Spanned::new(span.clone(), DeValue::Table(table));
        params.extend(build(leader.iter().map(|it| ("leader", text(it))), &span));
        let resource = build([("agent", text(agent)), ("params", DeValue::Table(params))], &span);
        insert(file, "resources", &name, locate(resource), report);
        let options = [("resource", text(&name)), ("promotable", DeValue::Boolean(true)), ("avoid", list(avoid))];
        insert(file, "clones", &clone_name(&name), locate(build(options, &span)), report);
        if let Some(leader) = leader {
            let names = [("dependent", clone_name(&name)), ("primary", clone_name(&leader))];
            let roles = ["dependent-role", "primary-role"].map(|it| (it, "promoted".to_owned()));
            let colocation = build(names.iter().chain(&roles).map(|(name, value)| (*name, text(value))), &span);
            let mut all = Vec::from_iter(values(file, "colocation").cloned());
            all.push(locate(colocation));
            file.insert(Spanned::new(span.clone(), "colocation".into()), Spanned::new(span, list(all)));
        }
    }
}

fn clone_name(volume: &str) -> String {
    format!("{volume}-copies")
}

fn list(items: Vec<Value<'_>>) -> DeValue<'_> {
    DeValue::Array(DeArray::from_iter(items))
}

fn as_table_mut<'t, 'a>(value: &'t mut Value<'a>) -> Option<&'t mut DeTable<'a>> {
    if let DeValue::Table(table) = value.get_mut() { Some(table) } else { None }
}

/// Returns the tables `[KIND.NAME]`. Other parsers report values of other types.
fn tables<'t, 'a>(
    file: &'t DeTable<'a>,
    kind: &str,
) -> impl Iterator<Item = (&'t Spanned<toml::de::DeString<'a>>, &'t DeTable<'a>)> + use<'t, 'a> {
    let all = file.get(kind).and_then(|it| it.get_ref().as_table()).into_iter().flatten();
    all.filter_map(|(name, value)| Some((name, value.get_ref().as_table()?)))
}

fn find<'t, 'a>(file: &'t DeTable<'a>, kind: &str, name: &str) -> Option<&'t Value<'a>> {
    file.get(kind)?.get_ref().as_table()?.get(name)
}

/// Returns the items of an option that is a list or a single value.
fn values<'t, 'a>(table: &'t DeTable<'a>, option: &str) -> impl Iterator<Item = &'t Value<'a>> + use<'t, 'a> {
    let items = |it: &'t Value<'a>| it.get_ref().as_array().map_or(std::slice::from_ref(it), |all| &all[..]);
    table.get(option).into_iter().flat_map(items)
}

fn texts<'t>(table: &'t DeTable<'_>, option: &str) -> Vec<(&'t str, Range<usize>)> {
    values(table, option).filter_map(|it| Some((it.get_ref().as_str()?, it.span()))).collect()
}

fn read<'a>(
    name: &Spanned<toml::de::DeString<'_>>,
    table: &DeTable<'a>,
    others: &BTreeMap<String, Draft<'_>>,
    report: &mut Report<'_>,
) -> Draft<'a> {
    let (span, fields) = (name.span(), Fields::read(&VOLUME, name.get_ref(), name.span(), table, report));
    if name.get_ref().len() > MAX_NAME || name.get_ref().contains('.') {
        report.error(span.clone(), format!("the name of a volume has at most {MAX_NAME} characters, and no dot"), None);
    } else if others.len() == usize::from(MAX_VOLUMES) {
        report.error(span.clone(), format!("a cluster has at most {MAX_VOLUMES} volumes"), None);
    }
    let size = fields.text("size").and_then(|it| {
        let size = parse_size(it.value).filter(|size| (MIN_SIZE..=MAX_SIZE).contains(size));
        if size.is_none() {
            let hint =
                format!("write a number with M, G or T, from {} to {}", format_size(MIN_SIZE), format_size(MAX_SIZE));
            report.error(it.span, format!("{:?} is not a size of a volume", it.value), Some(hint));
        }
        size.and(Some(it.value.to_owned()))
    });
    let mount = fields.text("mount").and_then(|it| {
        let mount = PathBuf::from_iter(Path::new(it.value).components()).display().to_string();
        let Some(why) = find_obstacle(&mount, others) else { return Some(mount) };
        report.error(it.span, format!("a volume cannot be mounted at {:?}: {why}", it.value), None);
        None
    });
    let is_group =
        |it: &str| !it.starts_with('-') && it.chars().all(|c| c.is_ascii_alphanumeric() || "+_.-".contains(c));
    if let Some(pool) = fields.text("pool").filter(|it| !is_group(it.value)) {
        let hint = "write the name that `vgs` shows, such as \"vg0\"".to_owned();
        report.error(pool.span, format!("{:?} is not the name of a volume group", pool.value), Some(hint));
    }
    // With its name among the parameters, no volume counts as another one that was renamed.
    let params = [
        ("name", Some(name.get_ref().to_string())),
        ("size", size),
        ("mount", mount.clone()),
        ("pool", fields.string("pool")),
        ("encrypted", Some(fields.bool("encrypted").to_string())),
        ("link", Some(fields.integer::<u8>("link").to_string())),
        ("replace_after", Some(crate::format_duration(fields.duration("replace-after")))),
        ("compare_every", Some(crate::format_duration(fields.duration("compare-every")))),
    ];
    let params = build(params.into_iter().filter_map(|(name, value)| Some((name, text(&value?)))), &span);
    let avoid = fields.texts("avoid").iter().map(|it| Spanned::new(it.span.clone(), text(it.value))).collect();
    Draft { span, mount, params, avoid, leader: None }
}

/// Returns the reason why a volume cannot have this directory.
fn find_obstacle(mount: &str, others: &BTreeMap<String, Draft<'_>>) -> Option<String> {
    if !is_within(mount, "/") || mount.contains(char::is_control) {
        return Some("the path must begin with /, and have no `..`".to_owned());
    }
    let system = HIDDEN.iter().find(|it| is_within(it, mount)).or(FORBIDDEN.iter().find(|it| is_within(mount, it)));
    let overlaps = |other: &String| is_within(mount, other) || is_within(other, mount);
    let other = others.iter().find(|(_, it)| it.mount.as_ref().is_some_and(overlaps));
    let other = other.map(|(name, _)| format!("it overlaps with the directory of the volume {name}"));
    system.map(|it| format!("the host needs {it}")).or(other)
}

/// Returns the outermost tables of all users, each with its volumes and the places that name them. Passes
/// the nodes that they avoid on to these volumes.
fn find_users<'a>(
    file: &DeTable<'a>,
    volumes: &mut BTreeMap<String, Draft<'a>>,
    report: &mut Report<'_>,
) -> BTreeMap<(&'static str, String), BTreeMap<String, Range<usize>>> {
    let mut parents = BTreeMap::new();
    for (kind, option) in [("groups", "members"), ("clones", "resource")].into_iter().filter(|_| !volumes.is_empty()) {
        for (name, table) in tables(file, kind) {
            parents.extend(texts(table, option).into_iter().map(|(part, _)| (part, (kind, name.get_ref().as_ref()))));
        }
    }
    let (mut users, mut avoided) = (BTreeMap::<_, BTreeMap<_, _>>::new(), BTreeMap::<_, Vec<_>>::new());
    for kind in ["resources", "groups", "clones"] {
        for (name, table) in tables(file, kind) {
            // A group can be in a clone. Deeper nesting is reported elsewhere.
            let top = (0..2).fold((kind, name.get_ref().as_ref()), |it, _| parents.get(it.1).copied().unwrap_or(it));
            let (top, options) = ((top.0, top.1.to_owned()), texts(table, "engine-options"));
            let in_options = Mount::in_options(&Vec::from_iter(options.iter().map(|it| it.0)));
            let mounts = texts(table, "mounts").into_iter().map(|(it, span)| (Mount::parse(it), span));
            let mounts = mounts.chain(in_options.into_iter().map(|(at, it)| (it, options[at].1.clone())));
            let mut needs = Vec::from_iter(mounts.filter_map(|(mount, span)| {
                let has = |it: &Draft<'_>| mount.source.zip(it.mount.as_ref()).is_some_and(|it| is_within(it.0, it.1));
                Some((volumes.iter().find(|(_, it)| has(it))?.0.clone(), span))
            }));
            for (volume, span) in texts(table, "volumes") {
                if volumes.contains_key(volume) {
                    needs.push((volume.to_owned(), span));
                } else if ["resources", "groups", "clones"].iter().any(|it| find(file, it, volume).is_some()) {
                    let hint = "to run with a resource, use `with` and `after`".to_owned();
                    report.error(span, format!("`{volume}` is not a volume"), Some(hint));
                }
            }
            if !volumes.is_empty() {
                avoided.entry(top.clone()).or_default().extend(values(table, "avoid"));
            }
            needs.into_iter().for_each(|(volume, span)| _ = users.entry(top.clone()).or_default().insert(volume, span));
        }
    }
    for (top, needs) in &users {
        for (_, volume) in volumes.iter_mut().filter(|(name, _)| needs.contains_key(*name)) {
            let is_new = |it: &&&Value<'_>| {
                let name = it.get_ref().as_str();
                name.is_some_and(|it| find(file, "nodes", it).is_some())
                    && volume.avoid.iter().all(|known| known.get_ref().as_str() != name)
            };
            let new = Vec::from_iter(avoided[top].iter().filter(is_new).map(|it| (*it).clone()));
            volume.avoid.extend(new);
        }
    }
    users
}

/// Lists in each container the sources of its mounts that are in a volume.
pub(super) fn mark_directories(resources: &mut [Resource]) {
    fn mark(resource: &mut Resource, mounts: &[String]) {
        if let ResourceKind::Primitive(Some(AgentRef::Service(Service::Container(it)))) = &mut resource.kind {
            let sources = Vec::from_iter(it.mounts.iter().filter_map(|it| Mount::parse(it).source));
            it.volumes = mounts.iter().filter(|mount| sources.iter().any(|it| is_within(it, mount))).cloned().collect();
        }
        resource.parts_mut().into_iter().for_each(|it| mark(it, mounts));
    }
    let volumes = resources.iter().flat_map(Resource::with_contents).filter_map(Resource::volume);
    let mounts = Vec::from_iter(volumes.map(|it| it.mount.to_owned()));
    resources.iter_mut().filter(|_| !mounts.is_empty()).for_each(|it| mark(it, &mounts));
}

#[cfg(test)]
mod tests {
    use crate::{Config, LocationPreference, Role};

    const PAPER: &str = "[volumes.paper]\nsize = '1G'\nmount = '/srv/paper/'\n";

    fn parse(rest: &str) -> Result<Config, String> {
        let nodes = String::from_iter(["a", "b", "c"].map(|it| format!("nodes.{it}.addresses = ['{it}']\n")));
        let parsed = crate::parse(&format!("cluster.name = 't'\nproperties.fencing-enabled = false\n{nodes}{rest}"));
        let errors = parsed.problems.into_iter().filter(|it| it.severity == crate::Severity::Error);
        parsed.config.ok_or_else(|| Vec::from_iter(errors.map(|it| it.message)).join("; "))
    }

    /// Returns the mandatory colocations with a promoted instance.
    fn followers(config: &Config) -> Vec<String> {
        let all = config.written.constraints.colocations.iter().filter(|it| it.primary_role == Some(Role::Promoted));
        all.map(|it| format!("{} with {}", it.dependent, it.primary)).collect()
    }

    #[test]
    fn services_follow_their_data() {
        for (user, expected) in [
            ("image = 'x'\nmounts = ['/srv/paper/up:/up', '/srv/paper/db:/db']", &["app with paper-copies"][..]),
            ("image = 'x'\nengine-options = ['-v', '/srv/paper:/up']", &["app with paper-copies"]),
            ("run = 'x'\nvolumes = 'paper'", &["app with paper-copies"]),
            ("run = 'x'\nvolumes = ['paper']\n[groups.g]\nmembers = ['app']", &["g with paper-copies"]),
            ("image = 'x'\nmounts = ['/srv/paper2:/up']\nshared-mounts = ['/srv/paper2']", &[]),
        ] {
            let config = parse(&format!("{PAPER}[resources.app]\n{user}")).unwrap();
            assert_eq!(followers(&config), expected, "{user}");
            assert_eq!(config.written.constraints.orders.len(), expected.len(), "{user}");
            assert_eq!(Vec::from_iter(config.volumes().map(|(_, it)| (it.mount, it.size))), [("/srv/paper", 1 << 30)]);
        }
    }

    #[test]
    fn volumes_of_one_service_stay_together_on_nodes_that_it_can_use() {
        let more = "[volumes.tin]\nsize = '1G'\nmount = '/tin'\n[volumes.wood]\nsize = '1G'\nmount = '/wood'\n";
        let users = "[resources.app]\nrun = 'x'\nvolumes = ['tin', 'wood']\n\
                     [resources.web]\nrun = 'x'\nvolumes = ['paper', 'wood']\navoid = 'c'";
        let config = parse(&format!("{PAPER}{more}{users}")).unwrap();
        assert_eq!(followers(&config)[..2], ["tin-copies with paper-copies", "wood-copies with paper-copies"]);
        let bans = config.written.constraints.locations.iter();
        assert_eq!(
            bans.filter(|it| matches!(&it.preference, LocationPreference::Node(it) if it.node == "c")).count(),
            3
        );
    }

    #[test]
    fn each_mistake_has_one_message() {
        for (file, expected) in [
            (PAPER.replace("'1G'", "'50'"), "\"50\" is not a size of a volume"),
            (PAPER.replace("/srv/paper/", "srv"), "the path must begin with /"),
            (PAPER.replace("/srv/paper/", "/var"), "the host needs /var/lib/paceline"),
            (PAPER.replace("mount = '/srv/paper/'", ""), "[volumes.paper] has no `mount`"),
            (format!("{PAPER}pool = '/dev/vg0'"), "is not the name of a volume group"),
            (format!("{PAPER}avoid = 'd'"), "`d`"),
            (format!("{PAPER}[volumes.x]\nsize = '1G'\nmount = '/srv/paper/x'"), "overlaps with"),
            (format!("{PAPER}[resources.paper]\nrun = 'x'"), "is already the name"),
            (format!("{PAPER}[resources.x]\nrun = 'x'\nvolumes = 'papre'"), "`papre`"),
            ("[resources.x]\nrun = 'x'\n[resources.y]\nrun = 'y'\nvolumes = 'x'".to_owned(), "`x` is not a volume"),
            ("[resources.x]\nagent = 'volume'".to_owned(), "a volume has a table of its own"),
            (
                "resources.x.run = 'x'\n[jobs.j]\nrun = 'x'\nschedule = '1:00'\nwith = 'x'\nsnapshot = true".into(),
                "volume",
            ),
        ] {
            let errors = parse(&file).unwrap_err();
            assert!(errors.contains(expected) && !errors.contains("; "), "{file}: {errors}");
        }
    }
}
