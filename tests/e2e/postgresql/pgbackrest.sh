# Fetches pgBackRest of Debian 13, with its libraries. That of Debian 12 supports only PostgreSQL 15.
set -eu
rm -rf root
apt-get indextargets --format 'deb $(REPO_URI) trixie main' 'Label: Debian' | sort -u |
    unshare --mount mmdebstrap --variant=extract --include=pgbackrest trixie root -
libraries=$(dirname "$PWD"/root/usr/lib/*-linux-gnu/libc.so.6)
cat >pgbackrest <<END
#!/bin/sh
exec $(echo "$libraries"/ld-linux*) --library-path $libraries $PWD/root/usr/bin/pgbackrest --cmd=\$0 "\$@"
END
chmod +x pgbackrest
