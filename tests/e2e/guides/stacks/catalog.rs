//! Stacks of the page: their clients, and the same resources for Pacemaker.

use super::testbed::Platform;
use crate::harness::machines;
use crate::harness::systemd_host::NSPAWN;

/// A stack of the page. Its shell commands use the addresses of the page.
pub struct Stack {
    /// Name on the command line.
    pub name: &'static str,
    /// Heading of its section.
    pub heading: &'static str,
    pub platform: Platform,
    /// Files that its test requires.
    pub files: &'static [&'static str],
    /// Name of the service's resource.
    pub resource: &'static str,
    /// Name of the service's processes.
    pub process: &'static str,
    pub usage: Usage,
    /// Shell command on the active node that succeeds when all copies of the data are up to date.
    pub replicated: &'static str,
    /// Operations on the active node at its shutdown, in the configured order. If empty, no shutdown is tested.
    pub shutdown: &'static [&'static str],
    /// Subsection with the commands for a host that lost power, if there is one. The host in it is alpha.
    pub repair: Option<&'static str>,
    /// Commands that create the resources of the page in Pacemaker. `address` creates the resource `vip` with
    /// `IPaddr2`. Like paceline, `pcs` takes the remaining intervals and timeouts from the metadata of the agents.
    /// Pacemaker needs another monitor interval for each role.
    pub pcs: &'static str,
}

/// Use of a stack by the client.
pub enum Usage {
    /// Requests for a web page.
    Page,
    /// Writes of consecutive numbers, with shell commands.
    Writes {
        /// Prepares the service for the client, on the active node.
        prepare: &'static str,
        /// Writes the number `$0`.
        write: &'static str,
        /// Prints all written numbers, on the active node.
        read: &'static str,
    },
    /// Reads of the guest's console, which grows while the guest runs.
    Console,
}

pub const ALL: [&Stack; 7] = [&HAPROXY, &REDIS, &GALERA, &PAF, &GUEST, &NFS, &DRBD];

pub const HAPROXY: Stack = Stack {
    name: "haproxy",
    heading: "HAProxy",
    platform: Platform::Containers,
    files: &[NSPAWN, "/usr/sbin/haproxy", "/usr/bin/python3"],
    resource: "balancer",
    process: "haproxy",
    usage: Usage::Page,
    replicated: "true",
    shutdown: &["stop balancer"],
    repair: None,
    // Without a running systemd, `pcs` finds no metadata for the unit.
    pcs: "pcs resource create balancer systemd:haproxy --force \
              op monitor interval=10s timeout=100s start timeout=100s stop timeout=100s
          pcs resource clone balancer haproxy
          address
          pcs constraint colocation add vip with haproxy",
};

pub const REDIS: Stack = Stack {
    name: "redis",
    heading: "Redis",
    platform: Platform::Containers,
    files: &[NSPAWN, "/usr/bin/redis-server", "/usr/lib/ocf/resource.d/heartbeat/redis"],
    resource: "redis",
    process: "redis-server",
    usage: Usage::Writes {
        prepare: "true",
        write: "redis-cli -h 10.0.0.50 -a secret --no-auth-warning set $0 1 | grep -q OK",
        read: "redis-cli -a secret --no-auth-warning keys '*'",
    },
    replicated: "redis-cli -a secret --no-auth-warning info replication | grep -c state=online | grep -x 2",
    shutdown: &["stop vip-redis", "demote redis", "stop redis"],
    repair: None,
    pcs: "pcs resource create redis ocf:heartbeat:redis meta migration-threshold=1 failure-timeout=1m \
              op monitor interval=5s role=Promoted timeout=60s monitor interval=5001ms role=Unpromoted timeout=60s
          pcs resource promotable redis cache notify=true
          address
          pcs constraint colocation add vip with Promoted cache
          pcs constraint order promote cache then start vip",
};

pub const GALERA: Stack = Stack {
    name: "galera",
    heading: "MariaDB with Galera",
    platform: Platform::Containers,
    files: &[
        NSPAWN,
        "/usr/sbin/mariadbd",
        "/usr/lib/galera/libgalera_smm.so",
        "/usr/bin/rsync",
        "/usr/lib/ocf/resource.d/heartbeat/galera",
    ],
    resource: "mariadb",
    process: "mariadbd",
    usage: Usage::Writes {
        prepare: "mysql -e \"create database app; create table app.t (n int primary key); \
                  create user app identified by 'secret'; grant all on app.* to app\"",
        write: "mysql -h 10.0.0.50 -u app -psecret app -e \"insert into t values ($0)\"",
        read: "mysql -N app -e 'select n from t'",
    },
    replicated: "mysql -N -e \"show status like 'wsrep_cluster_size'\" | grep -w 3",
    shutdown: &["demote mariadb", "stop mariadb"],
    repair: None,
    pcs: "pcs resource create mariadb ocf:heartbeat:galera \
              wsrep_cluster_address=gcomm://alpha,beta,gamma log=/var/log/mysqld.log \
              op monitor interval=5s role=Promoted timeout=30s monitor interval=5001ms role=Unpromoted timeout=30s
          pcs resource promotable mariadb galera promoted-max=3
          address
          pcs constraint colocation add vip with Promoted galera",
};

const POSTGRES: Usage = Usage::Writes {
    prepare: "cd / && runuser -u postgres -- psql -c \"create role app login password 'secret'\" \
              -c 'create database app owner app' -c '\\c app' -c 'set role app' -c 'create table t (n int primary key)'",
    write: "PGPASSWORD=secret /usr/lib/postgresql/15/bin/psql -h 10.0.0.50 -U app app -c \"insert into t values ($0)\"",
    read: "cd / && runuser -u postgres -- /usr/lib/postgresql/15/bin/psql -At app -c 'select n from t'",
};

pub const PAF: Stack = Stack {
    name: "paf",
    heading: "PostgreSQL with PAF",
    platform: Platform::Containers,
    files: &[
        NSPAWN,
        "/usr/lib/postgresql/15/bin/postgres",
        "/etc/postgresql/15/main/postgresql.conf",
        "/usr/lib/ocf/resource.d/heartbeat/pgsqlms",
        "/usr/bin/perl",
    ],
    resource: "paf",
    process: "postgres",
    usage: POSTGRES,
    replicated: "pgrep -cf 'walsende[r].*streaming' | grep -x 2",
    shutdown: &["stop vip-paf", "demote paf", "stop paf"],
    repair: Some("After the loss of a primary"),
    pcs: "pcs resource create paf ocf:heartbeat:pgsqlms \
              bindir=/usr/lib/postgresql/15/bin pgdata=/etc/postgresql/15/main datadir=/var/lib/postgresql/15/main \
              op monitor interval=5s role=Promoted timeout=20s monitor interval=5001ms role=Unpromoted timeout=20s
          pcs resource promotable paf pgsql notify=true
          address
          pcs constraint colocation add vip with Promoted pgsql
          pcs constraint order promote pgsql then start vip",
};

pub const GUEST: Stack = Stack {
    name: "guest",
    heading: "Virtual machines",
    platform: Platform::Containers,
    files: &[
        NSPAWN,
        "/usr/lib/ocf/resource.d/heartbeat/VirtualDomain",
        "/usr/sbin/libvirtd",
        machines::QEMU,
        "/usr/sbin/sshd",
        "/usr/bin/as",
    ],
    resource: "vm",
    process: "qemu-system-x86",
    usage: Usage::Console,
    replicated: "true",
    shutdown: &["migrate_to vm", "stop vm"],
    repair: None,
    pcs: "pcs resource create vm ocf:heartbeat:VirtualDomain config=/srv/vms/web.xml migration_transport=ssh \
              meta allow-migrate=true",
};

pub const NFS: Stack = Stack {
    name: "nfs",
    heading: "NFS on LVM",
    platform: Platform::Emulated,
    files: &[machines::QEMU, machines::QEMU_IMG, machines::MMDEBSTRAP, "/usr/bin/nfs-cp"],
    resource: "server",
    // The threads of the server in the kernel ignore signals.
    process: "rpc.statd",
    // The client runs in user space, so that this host needs no NFS in its kernel. Each number is the name of a file.
    usage: Usage::Writes {
        prepare: "chmod 777 /srv/nfs/data",
        write: "nfs-cp /etc/os-release nfs://10.0.0.50/srv/nfs/data/$0",
        read: "find /srv/nfs/data -type f -size +0 -printf '%f\\n'",
    },
    replicated: "true",
    shutdown: &[],
    repair: None,
    pcs: "pcs resource create vg ocf:heartbeat:LVM-activate vgname=shop vg_access_mode=system_id --group nfs
          pcs resource create disk ocf:heartbeat:Filesystem device=/dev/shop/data directory=/srv/nfs fstype=ext4 \
              --group nfs
          pcs resource create server ocf:heartbeat:nfsserver nfs_shared_infodir=/srv/nfs/info nfs_ip=10.0.0.50 \
              --group nfs
          pcs resource create export ocf:heartbeat:exportfs \
              directory=/srv/nfs/data clientspec=10.0.0.0/24 options=rw fsid=1 --group nfs
          address --group nfs",
};

pub const DRBD: Stack = Stack {
    name: "drbd",
    heading: "PostgreSQL on DRBD",
    platform: Platform::Emulated,
    files: &[machines::QEMU, machines::QEMU_IMG, machines::MMDEBSTRAP, "/usr/lib/postgresql/15/bin/psql"],
    resource: "drbd",
    process: "postgres",
    usage: POSTGRES,
    replicated: "grep UpToDate/UpToDate /proc/drbd",
    shutdown: &[],
    repair: None,
    pcs: "pcs resource create drbd ocf:linbit:drbd drbd_resource=shop unfence_if_all_uptodate=true
          pcs resource promotable drbd mirror notify=true
          pcs resource create disk ocf:heartbeat:Filesystem device=/dev/drbd0 directory=/srv/db fstype=ext4 --group db
          pcs resource create pg ocf:heartbeat:pgsql pgctl=/usr/lib/postgresql/15/bin/pg_ctl pgdata=/srv/db/data \
              --group db
          address --group db
          pcs constraint colocation add db with Promoted mirror
          pcs constraint order promote mirror then start db",
};
