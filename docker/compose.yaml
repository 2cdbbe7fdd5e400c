# A five-node cluster of the reference node. docs/worlds/containers.md says how to build the image.
# Clients reach node nN on 127.0.0.1:800N, and are redirected to the leader there. Peers use this file's default network.
x-node: &node
  image: ${NODE_IMAGE:-rafttorture/node}
  build:
    context: .
    args:
      BASE_IMAGE: ${BASE_IMAGE:-mcr.microsoft.com/dotnet/aspnet:11.0}
  restart: unless-stopped

services:
  n1:
    <<: *node
    ports: ["127.0.0.1:8001:8001"]
    volumes: ["n1:/data"]
    command: >-
      --id n1 --data /data --bind 0.0.0.0 --client-port 8001 --peer-port 7000 --cluster-id compose
      --peer n2=n2:7000 --peer n3=n3:7000 --peer n4=n4:7000 --peer n5=n5:7000
      --client n2=http://127.0.0.1:8002 --client n3=http://127.0.0.1:8003
      --client n4=http://127.0.0.1:8004 --client n5=http://127.0.0.1:8005
  n2:
    <<: *node
    ports: ["127.0.0.1:8002:8002"]
    volumes: ["n2:/data"]
    command: >-
      --id n2 --data /data --bind 0.0.0.0 --client-port 8002 --peer-port 7000 --cluster-id compose
      --peer n1=n1:7000 --peer n3=n3:7000 --peer n4=n4:7000 --peer n5=n5:7000
      --client n1=http://127.0.0.1:8001 --client n3=http://127.0.0.1:8003
      --client n4=http://127.0.0.1:8004 --client n5=http://127.0.0.1:8005
  n3:
    <<: *node
    ports: ["127.0.0.1:8003:8003"]
    volumes: ["n3:/data"]
    command: >-
      --id n3 --data /data --bind 0.0.0.0 --client-port 8003 --peer-port 7000 --cluster-id compose
      --peer n1=n1:7000 --peer n2=n2:7000 --peer n4=n4:7000 --peer n5=n5:7000
      --client n1=http://127.0.0.1:8001 --client n2=http://127.0.0.1:8002
      --client n4=http://127.0.0.1:8004 --client n5=http://127.0.0.1:8005
  n4:
    <<: *node
    ports: ["127.0.0.1:8004:8004"]
    volumes: ["n4:/data"]
    command: >-
      --id n4 --data /data --bind 0.0.0.0 --client-port 8004 --peer-port 7000 --cluster-id compose
      --peer n1=n1:7000 --peer n2=n2:7000 --peer n3=n3:7000 --peer n5=n5:7000
      --client n1=http://127.0.0.1:8001 --client n2=http://127.0.0.1:8002
      --client n3=http://127.0.0.1:8003 --client n5=http://127.0.0.1:8005
  n5:
    <<: *node
    ports: ["127.0.0.1:8005:8005"]
    volumes: ["n5:/data"]
    command: >-
      --id n5 --data /data --bind 0.0.0.0 --client-port 8005 --peer-port 7000 --cluster-id compose
      --peer n1=n1:7000 --peer n2=n2:7000 --peer n3=n3:7000 --peer n4=n4:7000
      --client n1=http://127.0.0.1:8001 --client n2=http://127.0.0.1:8002
      --client n3=http://127.0.0.1:8003 --client n4=http://127.0.0.1:8004

volumes:
  n1:
  n2:
  n3:
  n4:
  n5:
