//! Interprets the commands and dependencies of a systemd unit.

/// Output of [`UnitProperties::SHOW`] for one unit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnitProperties(pub String);

impl UnitProperties {
    /// Arguments of `systemctl`. The names of the units follow.
    pub const SHOW: [&str; 3] = [
        "show",
        "--property=Id,LoadState,ActiveState,UnitFileState,ExecStartPre,ExecStart,ExecStartPost,ExecStop,\
         Wants,Requires,BindsTo,Upholds,ConsistsOf,Triggers,TriggeredBy,WantedBy,RequiredBy,BoundBy,UpheldBy",
        "--",
    ];

    /// Splits the output for several units, which has their order.
    pub fn parse_all(shown: &str) -> impl Iterator<Item = UnitProperties> {
        shown.split_terminator("\n\n").map(|it| UnitProperties(it.to_owned()))
    }

    fn values<'s>(&'s self, names: &[&str]) -> impl Iterator<Item = &'s str> {
        self.0.lines().filter_map(|line| line.split_once('=')).filter(|it| names.contains(&it.0)).map(|it| it.1)
    }

    /// Returns a property. It is empty if the unit has none.
    #[must_use]
    pub fn value(&self, name: &str) -> &str {
        self.values(&[name]).next().unwrap_or_default()
    }

    /// Returns the units in these properties.
    pub fn list(&self, names: &[&str]) -> impl Iterator<Item = String> {
        // `systemctl` quotes a name that has a backslash.
        self.values(names).flat_map(str::split_whitespace).map(|it| it.trim_matches('"').replace(r"\\", r"\"))
    }

    /// Returns `true` if the start of another unit starts this one. The service of a socket does not count.
    #[must_use]
    pub fn is_wanted(&self) -> bool {
        let own = Vec::from_iter(self.list(&["Triggers"]));
        self.list(&["WantedBy", "RequiredBy", "BoundBy", "UpheldBy"]).any(|it| !own.contains(&it))
    }

    /// Returns the units that this one starts, if it does nothing by itself: it is a target, or only runs `true`.
    #[must_use]
    pub fn only_starts(&self) -> Option<Vec<String>> {
        let mut commands = self.values(&["ExecStartPre", "ExecStart", "ExecStartPost", "ExecStop"]);
        let is_idle = commands.all(|it| ["/true ; argv[]=", "=true ; argv[]="].iter().any(|end| it.contains(end)));
        // systemd adds the other types to services by itself.
        let types: &[&str] = match self.value("Id").rsplit_once('.')?.1 {
            "target" => &[".service", ".socket", ".timer", ".path", ".mount"],
            "service" if is_idle && self.value("LoadState") == "loaded" => &[".service", ".timer", ".path"],
            _ => return None,
        };
        let is_part = |it: &String| types.iter().any(|end| it.ends_with(end)) && !it.starts_with("paceline-guard@");
        let parts = self.list(&["Wants", "Requires", "BindsTo", "Upholds", "ConsistsOf"]).filter(is_part);
        Some(Vec::from_iter(std::collections::BTreeSet::from_iter(parts)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_with_a_command_of_its_own_does_more_than_start_others() {
        let parts = |id: &str, commands: &[(&str, &str)]| {
            let line = |(name, path): &(&str, &str)| format!("{name}={{ path={path} ; argv[]={path} ; pid=0 }}\n");
            let commands: String = commands.iter().map(line).collect();
            let wants = r#"Wants=paceline-guard@db.service.service "db@a\\x2db.service" network.target"#;
            UnitProperties(format!("Id={id}\nLoadState=loaded\nRequires=system.slice\n{wants}\n{commands}"))
                .only_starts()
        };
        let instance = Some(vec![r"db@a\x2db.service".to_owned()]);
        assert_eq!(parts("db.service", &[("ExecStart", "/bin/true")]), instance);
        assert_eq!(parts("db.service", &[("ExecStart", "true")]), instance);
        assert_eq!(parts("db.target", &[]), instance);
        assert_eq!(parts("db.timer", &[]), None);
        assert_eq!(parts("db.service", &[("ExecStart", "/usr/sbin/nft")]), None);
        assert_eq!(parts("db.service", &[("ExecStart", "/usr/bin/untrue")]), None);
        assert_eq!(parts("db.service", &[("ExecStart", "/bin/true"), ("ExecStart", "/bin/mount")]), None);
        assert_eq!(parts("db.service", &[("ExecStart", "/bin/true"), ("ExecStop", "/bin/umount")]), None);
    }
}
