# Nodes that only print what they see (confined.sh), in the image that ConfinedImageTests makes.
services:
  strict:
    image: ${IMAGE}
    entrypoint: [sh, /probe.sh]
    environment: {TOKEN: secret-value}
    cap_drop: [ALL]
    read_only: true
    security_opt: ["no-new-privileges:true"]
    volumes: ["./confined.sh:/probe.sh:ro"]
    tmpfs: [/run]
    extra_hosts: ["seed:127.0.0.2"]
    mem_limit: 100m
  named:
    image: ${IMAGE}
    entrypoint: [sh, /probe.sh]
    user: app
    hostname: two
    domainname: raft.test
    links: ["strict:first"]
    volumes: ["./confined.sh:/probe.sh:ro", /data/wal]
    sysctls: {net.core.somaxconn: 77}
  preloaded:
    image: ${IMAGE}
    entrypoint: [sh, /probe.sh]
    environment: {LD_PRELOAD: /only-in-image.so}
    volumes: ["./confined.sh:/probe.sh:ro"]
