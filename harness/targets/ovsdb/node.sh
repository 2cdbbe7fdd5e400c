#!/bin/sh
# Starts a member of the cluster: node.sh DATA-DIRECTORY IP IP-OF-FIRST-NODE [OVSDB-SERVER [IP-OF-MEMBER...]]
set -e
here=$(dirname "$(readlink -f "$0")")
database=$1/test.db
control=$1.ctl
if [ ! -e "$database" ]; then
    # Under another name until it is complete, because a node may be killed at any time.
    rm -f "$database.new"
    if [ $# -gt 4 ]; then
        ovsdb-tool join-cluster "$database.new" test "tcp:$2:6644" $(shift 4; printf 'tcp:%s:6644 ' "$@")
    elif [ -e "$1.started" ] && [ "$2" = "$3" ]; then
        echo "the first node has lost its database, and must not create a second cluster" >&2
        exit 1
    elif [ "$2" = "$3" ]; then
        ovsdb-tool create-cluster "$database.new" "$here/kv.ovsschema" "tcp:$2:6644"
    else
        ovsdb-tool join-cluster "$database.new" test "tcp:$2:6644" "tcp:$3:6644"
    fi
    mv "$database.new" "$database"
    sync "$1"
    : > "$1.started"
fi
# The relay gets a relative path, because the address of a Unix socket has at most 107 bytes.
cd "${control%/*}/"
exec /usr/bin/python3 -S "$here/control.py" "$2" 6641 "${control##*/}" \
    "${4:-ovsdb-server}" -vconsole:info -vsyslog:off -vfile:off --unixctl="$control" --remote="ptcp:6640:$2" "$database"
