#!/bin/sh
# Compiles runtime.c to a small static program, which is checked in. Usage: build.sh x86-64|arm64 [OUTPUT-DIRECTORY]
# Needs gcc, binutils and the kernel's headers for that processor: for arm64, gcc-aarch64-linux-gnu and linux-libc-dev-arm64-cross.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
program=${2:-$here}/runtime.$1
if [ "$1" = arm64 ]; then tools=aarch64-linux-gnu; else tools=x86_64-linux-gnu; fi
"$tools-gcc" -Os -Wall -Wextra -Werror -ffreestanding -fno-builtin -fno-stack-protector -fno-asynchronous-unwind-tables -fno-pie -no-pie \
    -nostdlib -static -Wl,--build-id=none -Wl,-z,noseparate-code -Wl,-z,norelro -o "$program" "$here/runtime.c"
"$tools-strip" --strip-all -R .comment -R .note.gnu.property "$program"
chmod 644 "$program"
