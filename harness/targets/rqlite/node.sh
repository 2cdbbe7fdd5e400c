#!/bin/sh
# node.sh DATA PROMOTE PROGRAM FLAG...: starts rqlited, which needs its data directory after all flags. The last of two equal flags counts.
data=$1 promote=$2
shift 2

# A non-voter must not bootstrap, and by default gives up joining after 15 s. So that it can also restart as the only member, which
# rqlited refuses without -bootstrap-expect, only its first start is that of a non-voter. A restart does not change a member's vote.
case " $* " in
  *" -raft-non-voter "*)
    if [ "$promote" = none ] || [ -e "$data/raft.db" ]; then
      set -- "$@" -raft-non-voter=false
    else
      set -- "$@" -bootstrap-expect 0 -join-attempts 1000000
    fi
    ;;
esac
exec "$@" "$data"
