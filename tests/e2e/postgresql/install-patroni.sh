# Installs the newest Patroni. `run PROGRAM` starts one of its programs.
set -eu
rm -rf lib
/usr/bin/python3 -m pip install --quiet --target lib 'patroni[etcd3]'
cat >run <<END
#!/bin/sh
program=\$1; shift
PYTHONPATH=$PWD/lib exec /usr/bin/python3 $PWD/lib/bin/\$program "\$@"
END
chmod +x run
