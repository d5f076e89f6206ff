# Fetches pgBackRest of Debian 13, with its libraries. That of Debian 12 supports only PostgreSQL 15.
set -eu
rm -rf tree
apt-get indextargets --format 'deb $(REPO_URI) trixie main' 'Label: Debian' | sort -u |
    unshare --mount mmdebstrap --variant=extract --include=pgbackrest trixie tree -
libraries=$(dirname "$PWD"/tree/usr/lib/*-linux-gnu/libc.so.6)
cat >pgbackrest <<END
#!/bin/sh
exec $(echo "$libraries"/ld-linux*) --library-path $libraries $PWD/tree/usr/bin/pgbackrest --cmd=\$0 "\$@"
END
chmod +x pgbackrest
