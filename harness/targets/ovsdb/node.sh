#!/bin/sh
# Starts a member of the cluster: node.sh DATA-DIRECTORY IP IP-OF-FIRST-NODE [OVSDB-SERVER]
set -e
here=$(dirname "$(readlink -f "$0")")
database=$1/test.db
if [ ! -e "$database" ]; then
    # Under another name until it is complete, because a node may be killed at any time.
    rm -f "$database.new"
    if [ "$2" = "$3" ]; then
        ovsdb-tool create-cluster "$database.new" "$here/kv.ovsschema" "tcp:$2:6644"
    else
        ovsdb-tool join-cluster "$database.new" test "tcp:$2:6644" "tcp:$3:6644"
    fi
    mv "$database.new" "$database"
    sync "$1"
fi
exec "${4:-ovsdb-server}" -vconsole:info -vsyslog:off -vfile:off --unixctl=none --remote="ptcp:6640:$2" "$database"
