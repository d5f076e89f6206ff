# Starts etcd and Patroni on this host, with synchronous replication, an archive, a slot and a floating address.
set -e
ip=$(ip -4 -brief address show eth0 | grep -o '10.77.0.[123]')
name=$(echo alpha beta gamma | cut -d" " -f"${ip##*.}")
install -d -o postgres /run/postgresql
cat >/etc/default/etcd <<END
ETCD_NAME=$name
ETCD_LISTEN_PEER_URLS=http://$ip:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://$ip:2380
ETCD_LISTEN_CLIENT_URLS=http://$ip:2379
ETCD_ADVERTISE_CLIENT_URLS=http://$ip:2379
ETCD_INITIAL_CLUSTER=alpha=http://10.77.0.1:2380,beta=http://10.77.0.2:2380,gamma=http://10.77.0.3:2380
END
mkdir -p /etc/patroni
cat >/etc/patroni/address <<'END'
#!/bin/sh
if [ "$1" != on_stop ] && [ "$2" = primary ]; then
    ip address replace 10.77.0.50/24 dev eth0 && arping -q -U -c 1 -I eth0 10.77.0.50
else
    ip address del 10.77.0.50/24 dev eth0
fi
END
chmod +x /etc/patroni/address
cat >/etc/systemd/system/patroni.service <<END
[Service]
User=postgres
ExecStart=/var/cache/paceline-e2e/patroni/run patroni /etc/patroni/config.yml
KillMode=process
AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW
END
systemctl daemon-reload
cat >/etc/patroni/config.yml <<END
scope: shop
name: $name
etcd3: {hosts: "10.77.0.1:2379,10.77.0.2:2379,10.77.0.3:2379"}
restapi: {listen: "$ip:8008", connect_address: "$ip:8008"}
bootstrap:
  initdb: [data-checksums]
  dcs:
    synchronous_mode: true
    slots: {report: {type: physical}}
    postgresql:
      use_pg_rewind: true
      parameters:
        wal_level: logical
        wal_keep_size: 1GB
        archive_mode: "on"
        archive_command: pgbackrest --stanza=patroni archive-push %p
      pg_hba: ["local all,replication all peer", "host all,replication all samenet scram-sha-256"]
postgresql:
  listen: "*:5432"
  connect_address: $ip:5432
  use_unix_socket: true
  callbacks: {on_start: /etc/patroni/address, on_stop: /etc/patroni/address, on_role_change: /etc/patroni/address}
  data_dir: /var/lib/postgresql/patroni
  bin_dir: /usr/lib/postgresql/15/bin
  basebackup: {checkpoint: fast}
  authentication:
    replication: {username: replicator, password: secret}
    superuser: {username: postgres, password: secret}
  parameters: {unix_socket_directories: /run/postgresql}
END
systemctl start --no-block etcd patroni
