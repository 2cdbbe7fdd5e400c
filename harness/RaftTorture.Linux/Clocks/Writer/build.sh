#!/bin/sh
# Compiles writer.c to a static program of about a kilobyte, which is checked in. Usage: build.sh [OUTPUT-DIRECTORY]
# Needs gcc and strip (binutils) on x86-64, the only processor on which real-time runs patch the vDSO.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
to=${1:-$here}
gcc -Os -Wall -Wextra -Werror -ffreestanding -fno-builtin -fno-stack-protector -fno-asynchronous-unwind-tables -fcf-protection=none \
    -fno-pie -no-pie -nostdlib -static -Wl,--build-id=none -Wl,-z,noseparate-code -Wl,-z,norelro -o "$to/writer.x86-64" "$here/writer.c"
strip --strip-all -R .comment -R .note.gnu.property "$to/writer.x86-64"
chmod 644 "$to/writer.x86-64"
