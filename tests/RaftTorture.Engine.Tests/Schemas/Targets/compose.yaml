compose:
  file: [compose.yaml, compose.test.yaml]
  nodes: [a, b, c]
  ports: {b: {client: 8002}}
  allow-writes: [logs]
data: /data
ports: {client: 8000, peer: 8001}
client: [python3, "{here}/client.py", "{ip}:{port.client}"]
leader: {request: POST /status, headers: {X-Token: abc}, body: "{}", when: {json: /leads}}
