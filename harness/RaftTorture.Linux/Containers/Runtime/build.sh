#!/bin/sh
# Compiles runtime.c to small static programs for x86-64 and arm64, which are checked in. Usage: build.sh [OUTPUT-DIRECTORY]
# Needs gcc, binutils and the kernel's headers for both: for arm64, gcc-aarch64-linux-gnu and linux-libc-dev-arm64-cross.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
to=${1:-$here}

build() {
    tools=$1 program=$2
    "$tools-gcc" -Os -Wall -Wextra -Werror -ffreestanding -fno-builtin -fno-stack-protector -fno-asynchronous-unwind-tables \
        -fno-pie -no-pie -nostdlib -static -Wl,--build-id=none -Wl,-z,noseparate-code -Wl,-z,norelro -o "$program" "$here/runtime.c"
    "$tools-strip" --strip-all -R .comment -R .note.gnu.property "$program"
    chmod 644 "$program"
}

build x86_64-linux-gnu "$to/runtime.x86-64"
build aarch64-linux-gnu "$to/runtime.arm64"
