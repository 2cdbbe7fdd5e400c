#!/bin/sh
# The entry point of confined-compose.yaml: it prints what it is and what it sees, and ends.
cat /proc/self/status /proc/self/mountinfo /etc/hosts /proc/net/route
echo "pid $$, token ${TOKEN:-}, host $(cat /etc/hostname).$(cat /proc/sys/kernel/domainname)"
echo "low ports from $(cat /proc/sys/net/ipv4/ip_unprivileged_port_start), backlog $(cat /proc/sys/net/core/somaxconn)" > /dev/stdout
capable-cat /proc/self/status | while read -r name value; do echo "with a file capability $name $value"; done
echo "process 1 has: $(cat /proc/1/cmdline)"
unshare --user cat /dev/null
