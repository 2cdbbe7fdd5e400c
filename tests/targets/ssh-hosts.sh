#!/bin/bash
# Three ssh hosts n1, n2 and n3 in namespaces, with keys of their own. No route leads anywhere else.
#   unshare --net --mount --pid --fork --kill-child --mount-proc bash ssh-hosts.sh FOLDER
# FOLDER gets ssh's `config`, and each host's /var/tmp. The script prints "done" when the hosts are up, and after each command that it
# reads from its input. At the end of the input all disappears.
set -eu
PATH=$PATH:/usr/sbin:/sbin
cd "$1"

# Copies of the engine's mounts would keep other tests from unmounting their disks.
awk '$2 ~ "^/var/lib/docker/" { print $2 }' /proc/mounts | xargs -r umount -l 2> /dev/null || true
mount -t tmpfs tmpfs /run
mkdir /run/sshd
printf 'root:*:0:0::%s:/bin/sh\nsshd:*:990:65534::/run/sshd:/bin/false\n' "$PWD" > passwd
mount --bind passwd /etc/passwd
ssh-keygen -q -t ed25519 -N '' -f key
ssh-keygen -q -t ed25519 -N '' -f host-key

ip link set lo up
ip link add name br0 type bridge
ip address add 198.18.210.1/24 dev br0
ip link set br0 up
for n in 1 2 3; do
  address=198.18.210.1$n
  ip netns add "n$n"
  ip link add "v$n" type veth peer name eth0 netns "n$n"
  ip link set "v$n" master br0 up
  printf 'address add %s/24 dev eth0\nlink set eth0 up\nlink set lo up\n' "$address" | ip -n "n$n" -batch -
  mkdir "n$n"
  # shellcheck disable=SC2016 # The inner shell expands these.
  nsenter --net="/run/netns/n$n" unshare --mount sh -c 'mount --bind "$0" /var/tmp && exec "$@"' "n$n" \
    /usr/sbin/sshd -D -e -f /dev/null -h "$PWD/host-key" -o "ListenAddress=$address" -o "AuthorizedKeysFile=$PWD/key.pub" \
    -o StrictModes=no -o PidFile=none -o PasswordAuthentication=no < /dev/null > "n$n.log" 2>&1 &
  printf 'Host n%s\n  HostName %s\n' "$n" "$address" >> config
  echo "$address $(cat host-key.pub)" >> known_hosts
done
printf 'Host *\n  IdentitiesOnly yes\n  IdentityAgent none\n  UserKnownHostsFile %s/known_hosts\n' "$PWD" >> config
for _ in $(seq 600); do
  [ "$(cat n?.log | grep -c listening)" -lt 3 ] || break
  sleep 0.1
done

echo "done"
while read -r command; do
  eval "$command" < /dev/null 2>&1 || true
  echo "done"
done
