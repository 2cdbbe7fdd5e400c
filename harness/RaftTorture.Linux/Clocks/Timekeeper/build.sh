#!/bin/sh
# Compiles the tracer to small static programs for x86-64 and arm64, which are checked in. Usage: build.sh [OUTPUT-DIRECTORY]
# Needs gcc, binutils and the headers of the C library for both: for arm64, gcc-aarch64-linux-gnu and libc6-dev-arm64-cross.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
to=$(cd "${1:-$here}" && pwd)
cd "$here"

build() {
    tools=$1 program=$2
    shift 2
    "$tools-gcc" -Os -Wall -Wextra -Werror -ffreestanding -fno-builtin -fno-stack-protector -fno-asynchronous-unwind-tables "$@" \
        -fno-toplevel-reorder -fpie -no-pie -nostdlib -static -Wl,--build-id=none -Wl,-z,noseparate-code -Wl,-z,norelro \
        -o "$program" timekeeper.c blocking.c calllog.c calls.c clock.c debugger.c disk.c entropy.c filelog.c outside.c rest.c \
        scheduler.c sockets.c threads.c timers.c waits.c writeback.c
    "$tools-strip" --strip-all -R .comment -R .note.gnu.property "$program"
    chmod 644 "$program"
}

build x86_64-linux-gnu "$to/timekeeper.x86-64" -fcf-protection=none
build aarch64-linux-gnu "$to/timekeeper.arm64" -mbranch-protection=none -fno-unwind-tables
