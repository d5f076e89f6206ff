//! Tests of the conversion of compose files.

use super::*;

fn convert(text: &str, files: &[(&str, &str)]) -> Result<ConvertedCompose> {
    let read = |path: &Path| {
        let found = files.iter().find(|(name, _)| path == Path::new("/srv/My.Shop").join(name));
        found.map(|(_, text)| (*text).to_owned()).ok_or(io::ErrorKind::NotFound.into())
    };
    let env = [("SHELL_WINS", "shell"), ("HOME", "/home/me")].map(|(name, it)| (name.to_owned(), it.to_owned())).into();
    let input = ComposeInput {
        directory: "/srv/My.Shop".as_ref(),
        file: "compose.yaml".as_ref(),
        name: None,
        engine: Engine::Podman,
        env,
        read: &read,
    };
    convert_compose(text, &input)
}

/// Returns the container `a` of a compose file with these further lines, as the cluster reads it.
fn container(lines: &str, files: &[(&str, &str)]) -> config::Container {
    let converted = convert(&format!("services:\n a:\n  image: a\n{lines}"), files).unwrap();
    let parsed = config::parse(&format!("cluster.name = 't'\nnodes.n.addresses = ['n']\n{}", converted.text));
    let config = parsed.config.unwrap_or_else(|| panic!("{:?}\n{}", parsed.problems, converted.text));
    config.resources["myshop-a"].container().unwrap().clone()
}

#[test]
fn variables_are_interpolated() {
    let env = "SET=x # comment\nEMPTY=\nSHELL_WINS=file\nexport Q='$SET \\n'\nD=\"$SET\\t\\$SET\nnext\"\nHASH=a#b\n";
    for (written, expected) in [
        ("$SET ${SET}y $$SET $ 5$", "x xy $SET $ 5$"),
        ("${EMPTY:-d}|${EMPTY-d}|${UNSET-d}|${UNSET:-${SET}}|${UNSET}", "d||d|x|"),
        ("${EMPTY:+o}|${EMPTY+o}|${UNSET+o}|${SET:?why}|${EMPTY?why}", "|o||x|"),
        ("$SHELL_WINS|$Q|$D|$HASH", "shell|$SET \\n|x\t$SET\nnext|a#b"),
    ] {
        assert_eq!(container(&format!("  environment:\n   V: '{written}'"), &[(".env", env)]).env["V"], expected);
    }
}

#[test]
fn environment_overrides_its_files_and_keeps_the_words_of_yaml() {
    let lines =
        "  env_file: [one, two, {path: none, required: false}]\n  environment: {C: no, D: 8080, SHELL_WINS: , UNSET: }";
    let env = container(lines, &[("one", "A=1\nB=1\nC=1"), ("two", "B=2$A")]).env;
    let env = Vec::from_iter(env.iter().map(|(name, value)| format!("{name}={value}")));
    assert_eq!(env, ["A=1", "B=21", "C=no", "D=8080", "SHELL_WINS=shell"]);
}

#[test]
fn passwords_become_secrets() {
    let env = container("  environment: [DBPASS=shop, URL=pg://shop:shop@db/shop, TOKEN_DAYS=3600]", &[]).env;
    let values = ["${secret:myshop-dbpass}", "3600", "pg://shop:${secret:myshop-dbpass}@db/shop"];
    assert_eq!(Vec::from_iter(env.values()), values);
}

#[test]
fn short_and_long_forms_are_converted() {
    let lines = "  entrypoint: /init --now\n  command: serve --save '' \"a b\"\n  ulimits: {nofile: {soft: 1, hard: 2}}\n  \
        ports: ['80', {target: 53, published: 5353, host_ip: '::1', protocol: udp}]\n  read_only: true\n  \
        volumes: ['../x:/x:ro', '~/y:/y', 'v:/v', {type: bind, source: z, target: /z, read_only: true}]\n  \
        secrets: [{source: key, target: id}]\n  healthcheck: {test: [CMD, /ok, a b]}\n\
        volumes: {v: }\nsecrets: {key: {file: key}}";
    let it = container(lines, &[]);
    assert_eq!(it.image, "docker.io/library/a");
    assert_eq!(it.args, ["--now", "serve", "--save", "", "a b"]);
    assert_eq!(it.options, ["--entrypoint=/init", "--read-only=true", "--ulimit=nofile=1:2"]);
    assert_eq!(it.ports, ["80", "[::1]:5353:53/udp"]);
    let mounts =
        "/srv/x:/x:ro /home/me/y:/y /srv/myshop-data/v:/v /srv/My.Shop/z:/z:ro ${secret:myshop-key}:/run/secrets/id";
    assert_eq!(it.mounts.join(" "), mounts);
    assert_eq!(it.check.as_deref(), Some(r#"["/ok","a b"]"#));
}

#[test]
fn what_podman_may_refuse_is_named() {
    let text = "services:\n a:\n  image: a\n  ports: ['1-2:1']\n  extra_hosts: ['outside:host-gateway']";
    let to_do = convert(text, &[]).unwrap().to_do.concat();
    assert!(to_do.contains("podman refuses a range") && to_do.contains("`host-gateway` of a"), "{to_do}");
}

#[test]
fn what_is_left_out_is_listed_with_its_line() {
    let text = "x-base: &base {image: a, logging: {driver: local}}\nservices:\n  \
        web:\n    <<: *base\n    depends_on:\n      init: {condition: service_completed_successfully}\n      \
        db: {restart: true}\n      workers:\n  init: {image: a}\n  db: {image: a, volumes: ['/srv/db:/db'], ports: ['1:1']}\n  \
        debug: {image: a, profiles: [debug]}\n  workers: {image: a, deploy: {replicas: 2, placement: {x: 1}}}";
    let converted = convert(text, &[]).unwrap();
    let lines = Vec::from_iter(converted.left_out.iter().map(|it| it.split([',', ':']).take(2).collect::<String>()));
    let expected = [
        "line 1 `logging` of web",
        "line 9 the service init",
        "line 11 the service debug",
        "line 12 `placement` of workers",
    ];
    assert_eq!(lines, expected);
    assert!(converted.to_do[0].starts_with("decide where /srv/db lives"), "{:?}", converted.to_do);
    for line in [
        r#"after = ["myshop-db"]"#,
        r#"wait-for = ["myshop-workers-replicas"]"#,
        r#"members = ["myshop-db", "myshop-web"]"#,
    ] {
        assert!(converted.text.contains(line), "{line}\n{}", converted.text);
    }
}

#[test]
fn errors_have_their_line() {
    let deep = format!("  user: {}{}", "${A:-".repeat(1000), "}".repeat(1000));
    for (lines, error) in [
        ("  user: ${ID:?set it}", "line 4: set the variable ID"),
        ("  user: ${ID", "line 4: `${` has no `}`"),
        (&deep, "line 4: `${` has no `}`"),
        ("  user: [[a]]", "line 4: expected a single value"),
        ("  image: b", "line 4: duplicate"),
        ("  env_file: none", "line 4: /srv/My.Shop/none: "),
        ("  env_file: bad", "line 4: line 2 of /srv/My.Shop/bad: a quote is not closed"),
        ("  env_file: mac", "line 4: line 1 of /srv/My.Shop/mac: the lines end with CR"),
        ("  healthcheck: {test: 'cat $${file:/key}'}", "line 4: the cluster would take a part of `test` for a secret"),
        ("  volumes: ['v:/v']", "line 4: the top-level `volumes` have no entry \"v\""),
        ("  depends_on: [b]", "line 4: there is no service b"),
        ("  extends: {service: b}", "line 4: `extends` is not supported"),
        ("  environment: ['A=$${file:/key}']", "line 2: the cluster would read a secret"),
    ] {
        let found = convert(&format!("services:\n a:\n  image: a\n{lines}"), &[("bad", "\nA='"), ("mac", "#\rA=1")])
            .unwrap_err()
            .to_string();
        assert!(found.starts_with(error), "{found}");
    }
}

#[test]
fn override_files_are_merged_and_named_in_notes() {
    let other = "services:\n a:\n  image: b\n  ports: [2]\n  volumes: [/new:/data]\n  dns: !reset []\n  logging: x";
    let (lines, files) = ("  ports: [1]\n  volumes: [/old:/data/]\n  dns: x", [("docker-compose.override.yml", other)]);
    let it = container(lines, &files);
    assert_eq!(
        (&*it.image, it.ports.join(" "), it.mounts.concat(), it.options.len()),
        ("docker.io/library/b", "1 2".to_owned(), "/new:/data".to_owned(), 0)
    );
    let notes = convert("services: {a: {image: a}}", &files).unwrap().left_out;
    assert_eq!(notes, ["line 7 of /srv/My.Shop/docker-compose.override.yml: `logging` of a"]);
    let listed = [(".env", "COMPOSE_FILE=compose.yaml:b.yml"), ("b.yml", "services: {a: {image: c}}"), files[0]];
    assert_eq!(container("", &listed).image, "docker.io/library/c");
}

#[test]
fn a_password_that_became_a_secret_is_nowhere_in_clear() {
    let check = |test: &str, password: &str| {
        container(&format!("  environment: {{PASS: {password}}}\n  healthcheck:\n   test: {test}"), &[]).check.unwrap()
    };
    assert_eq!(check("[CMD, ping, -pk3y-1]", "k3y-1"), r#"'ping' '-p'"$PASS"''"#);
    assert_eq!(check(r#"ping k3y-1 "a k3y-1""#, "k3y-1"), r#"ping "$PASS" "a ${PASS}""#);
    assert_eq!(check("mysql -u shop -pshop", "shop"), r#"mysql -u shop -p"$PASS""#);
    let text = "services:\n a:\n  image: a\n  command: run k3y-1\n  healthcheck: {test: ping k3y-1}\n \
        b: {image: b, environment: {PASS: k3y-1}}";
    let converted = convert(text, &[]).unwrap();
    assert!(!converted.text.contains("k3y-1"), "{}", converted.text);
    assert!(converted.text.contains("env.SECRET_MYSHOP_PASS = \"${secret:myshop-pass}\""), "{}", converted.text);
    assert!(converted.left_out[0].starts_with("line 4: a password in the command line of a"));
}
