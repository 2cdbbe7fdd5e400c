# Tests the cluster of compose.yaml: raft-torture run --system docker/compose-target.yaml
compose:
  file: compose.yaml
  nodes: [n1, n2, n3, n4, n5]
  ports: {n2: {client: 8002}, n3: {client: 8003}, n4: {client: 8004}, n5: {client: 8005}}
data: /data
ports: {client: 8001, peer: 7000}
ready: {path: /healthz, within: 60}
clock: {path: /status, time: /clockMs}
leader: {path: /status, when: {json: /role, is: leader}, term: /term, applied: /applied}

read:
  request: POST /kv
  body: '{"op": "get", "key": {key.json}}'
  answers:
    - {status: 200, json: /value, then: ok, value: /value}
    - {json: /status, is: ok, then: absent}
    - {status: 307, then: redirect, value: /leader}

write:
  request: POST /kv
  body: '{"op": "put", "key": {key.json}, "value": {value.json}}'
  answers:
    - {json: /status, is: ok, then: ok}
    - {status: 307, then: redirect, value: /leader}
    - {json: /status, is: no-leader, then: fail}

cas:
  request: POST /kv
  body: '{"op": "cas", "key": {key.json}, "expected": {expected.json}, "value": {value.json}}'
  answers:
    - {json: /status, is: ok, then: ok}
    - {json: /status, is: cas-miss, then: miss, value: /observed}
    - {status: 307, then: redirect, value: /leader}
    - {json: /status, is: no-leader, then: fail}
