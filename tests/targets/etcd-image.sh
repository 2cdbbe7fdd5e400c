#!/bin/bash
# etcd-image.sh NAME: an image of the installed etcd with the habits of vendors. It has a user other than root, keeps its data in a
# VOLUME, names a STOPSIGNAL, and its entry point is a script whose child is the server.
set -eu
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
for file in $(command -v etcd) /bin/sh /bin/sleep; do
  # shellcheck disable=SC2046 # One word for each library.
  cp -L --parents "$file" $(ldd "$file" | grep -oE '/[^ ]+') "$root"
done
mkdir -p "$root/etc" "$root/var/lib/etcd"
printf 'root:x:0:0::/:/bin/sh\netcd:x:1001:1002::/:/bin/sh\n' > "$root/etc/passwd"
printf '#!/bin/sh\n%s --logger zap "$@"\nexit $?\n' "$(command -v etcd)" > "$root/entrypoint"
chmod 755 "$root" "$root/entrypoint"
base=$(tar -C "$root" -c . | docker import --change 'USER etcd' --change 'VOLUME /var/lib/etcd' --change 'ENTRYPOINT ["/entrypoint"]' \
  --change 'ENV ETCD_DATA_DIR=/var/lib/etcd/cluster' -)
# Docker 20 cannot import a STOPSIGNAL, but a commit keeps that of its container.
container=$(docker create --stop-signal SIGINT "$base")
docker commit "$container" "$1"
docker rm --volumes "$container" > /dev/null
