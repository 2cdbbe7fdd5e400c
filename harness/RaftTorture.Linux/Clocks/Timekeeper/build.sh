#!/bin/sh
# Compiles the tracer to a small static program, which is checked in. Usage: build.sh [OUTPUT-DIRECTORY]
# Needs gcc, the headers of the C library and strip (binutils) on x86-64.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
to=$(cd "${1:-$here}" && pwd)
cd "$here"
gcc -Os -Wall -Wextra -Werror -ffreestanding -fno-builtin -fno-stack-protector -fno-asynchronous-unwind-tables -fcf-protection=none \
    -fno-toplevel-reorder -fpie -no-pie -nostdlib -static -Wl,--build-id=none -Wl,-z,noseparate-code -Wl,-z,norelro \
    -o "$to/timekeeper.x86-64" timekeeper.c calls.c clock.c disk.c sockets.c threads.c timers.c waits.c writeback.c
strip --strip-all -R .comment -R .note.gnu.property "$to/timekeeper.x86-64"
chmod 644 "$to/timekeeper.x86-64"
