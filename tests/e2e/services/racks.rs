//! Six numbered instances over three racks: `spread`, `check`, the loss of a rack, and `rebalance`.

use crate::harness::sandbox::{poll_until, with_nodes};

/// Nodes whose first letter is their rack.
const NODES: &[&str] = &["a1", "a2", "b1", "b2", "c1"];

/// Agent whose instances are processes. Each holds a lock, so that a second start fails.
const AGENT: &str = r#"#!/bin/sh
cd "$OCF_RESKEY_dir"
own=on-$OCF_RESKEY_CRM_meta_on_node-$OCF_RESKEY_CRM_meta_clone
case $1 in
start)
    exec 8>$own 9>lock-$OCF_RESKEY_CRM_meta_clone
    flock 8 && flock -n 9 || exit 1
    setsid sleep 1d </dev/null >/dev/null 2>&1 &
    echo $! >$own; printf + >>calls ;;
stop) flock -sn $own true || kill $(cat $own); flock $own printf - >>calls ;;
monitor) flock -sn $own true && exit 7 ;;
esac
exit 0
"#;

/// Prints the rack of each process.
const RACKS: &str = "for it in on-*; do flock -sn $it true || echo $it; done | cut -c4 | tr -d '\n'";

const CLONE: &str = "[resources.web]\nagent = 'ocf:test:Replica'\nparams.dir = '@DIRECTORY@/..'\n[clones.webs]\n\
                     resource = 'web'\nreplicas = 6\nreplicas-per-node = 2\nglobally-unique = true\nspread = 'rack'\n\
                     min-healthy-time = '1s'\n";

/// Four instances outlast the loss of a rack. After its repair, two return in turn.
pub fn loss_and_rebalance() -> Result<(), String> {
    with_nodes(NODES, "", |sandbox| {
        let racks = || sandbox.shell("a1", RACKS).map(|it| it.out);
        let expect =
            |wanted: &str| poll_until(|| Ok(racks()? == wanted), || format!("{:?} instead of {wanted}", racks()));
        sandbox.write("agent", AGENT)?;
        sandbox.write("clone", &CLONE.replace("@DIRECTORY@", &sandbox.dir.to_string_lossy()))?;
        sandbox.shell("a1", "install -D agent ocf/resource.d/test/Replica")?.expect_output(0, &[])?;
        sandbox.set_agents(NODES, &sandbox.base.join("ocf"))?;
        let apply = "paceline config show | cat - clone | tee file | paceline apply - --wait";
        for node in NODES {
            sandbox.shell("a1", apply)?.expect_output(1, &[&format!("`{node}` has no attribute `rack`")])?;
            sandbox.paceline("a1", &["node", "attribute", node, &format!("rack={}", &node[..1])])?;
        }
        sandbox.expect_steps(
            "a1",
            &[
                (apply, 0, &[]),
                ("paceline check", 0, &["Without rack b (b1, b2)", "8 losses"]),
                (
                    "sed 's/rack = .c./rack = \"b\"/' file | paceline check -",
                    1,
                    &["(b1, b2, c1)\n  the remaining nodes have no quorum"],
                ),
                ("paceline explain web:0", 0, &["`spread`", "rack b has 2"]),
            ],
        )?;
        expect("aabbcc")?;
        // Without fencing, the lost instances do not start again.
        let lost = ["b1", "b2"];
        lost.iter().try_for_each(|it| sandbox.break_fencing(it))?;
        lost.iter().try_for_each(|it| sandbox.request_power(it, "off").map(drop))?;
        expect("aacc")?;
        let status = || sandbox.shell("a1", "paceline status").map(|it| it.out);
        poll_until(|| Ok(status()?.contains("b1 (blocked), b2 (blocked)")), || format!("{:?}", status()))?;
        sandbox.shell("a1", "paceline status | grep '4 of 6  *3 nodes'")?.expect_output(0, &[])?;
        // A fence device would switch the first node on again before the instances have failed over.
        lost.iter().try_for_each(|it| sandbox.paceline("a1", &["fencing", "confirm", it, "--yes"]).map(drop))?;
        expect("aaaacc")?;
        lost.iter().try_for_each(|it| sandbox.repair_fencing(it))?;
        lost.iter().try_for_each(|it| sandbox.request_power(it, "on").map(drop))?;
        sandbox.wait_for_agreement(NODES)?;
        sandbox.expect_steps(
            "b1",
            &[
                ("paceline resource rebalance --dry-run", 0, &["from a1 to b1", "from a2 to b2", "start web:"]),
                ("paceline resource rebalance", 2, &["--yes"]),
                (RACKS, 0, &["aaaacc"]),
                ("paceline resource rebalance --yes --wait", 0, &["the cluster is idle"]),
                (RACKS, 0, &["aabbcc"]),
                ("paceline resource rebalance --yes --wait", 0, &["nothing to move"]),
                ("paceline resource rebalance --cancel", 0, &["nothing changed"]),
                ("echo [$(cat calls)]; paceline resource failures", 0, &["[++++++++-+-+]", "no failures"]),
            ],
        )
    })
}
