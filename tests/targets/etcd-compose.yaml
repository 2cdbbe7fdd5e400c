# etcd as operators start it: with fixed names, published ports, a restart policy, and a proxy that is no member.
x-member: &member
  image: ${ETCD_IMAGE}
  restart: always
  init: true

x-settings: &settings
  ETCD_INITIAL_CLUSTER: a=http://etcd-a:2380,b=http://etcd-b:2380,c=http://etcd-c:2380
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380

services:
  a:
    <<: *member
    container_name: etcd-a
    command: --name a --advertise-client-urls http://etcd-a:2379 --initial-advertise-peer-urls http://etcd-a:2380
    environment: *settings
    ports: ["127.0.0.1:12379:2379", "127.0.0.1:12380:2380"]
    volumes: ["./data-a:/var/lib/etcd"]
  b:
    <<: *member
    container_name: etcd-b
    command: --name b --advertise-client-urls http://etcd-b:2379 --initial-advertise-peer-urls http://etcd-b:2380
    environment: *settings
    ports: ["127.0.0.1:22379:2379", "127.0.0.1:22380:2380"]
    volumes: ["./data-b:/var/lib/etcd"]
  c:
    <<: *member
    container_name: etcd-c
    command: --name c --advertise-client-urls http://etcd-c:2379 --initial-advertise-peer-urls http://etcd-c:2380
    environment: *settings
    ports: ["127.0.0.1:32379:2379", "127.0.0.1:32380:2380"]
    volumes: ["./data-c:/var/lib/etcd"]
  gateway:
    image: ${ETCD_IMAGE}
    entrypoint: [/usr/bin/etcd, gateway, start, "--endpoints=a:2379,b:2379,c:2379", "--listen-addr=0.0.0.0:2379"]
    depends_on: [a, b, c]
