name: consul
description: Consul's key-value store, three servers; needs the program consul
options:
  snapshot-threshold: 16384  # Raft log entries between snapshots
  trailing-logs: 10240  # entries that are kept after a snapshot, for followers that lag
  cleanup-dead-servers: true  # whether Autopilot removes failed servers from the Raft configuration
program: consul
arguments: [agent, "-config-file={data}/consul.hcl"]
environment:
  CHECKPOINT_DISABLE: "1"  # no update checks or usage reports
files:
  consul.hcl: |
    server = true
    node_name = "{node}"
    bootstrap_expect = {nodes}
    data_dir = "{data}/consul"
    bind_addr = "{peer.host}"
    client_addr = ""  # disables DNS and gRPC, whose default ports the nodes cannot share
    addresses {{ http = "{client.host}" }}
    ports {{ http = {client.port}, server = {peer.port}, serf_lan = {serf.port}, serf_wan = -1, dns = -1 }}
    retry_join = [{others:"HOST:SERF"}]
    retry_interval = "1s"
    disable_update_check = true
    disable_host_node_id = true
    limits {{ http_max_conns_per_client = 10000 }}  # all clients have the same address
    performance {{ raft_multiplier = 1 }}
    autopilot {{ cleanup_dead_servers = {cleanup-dead-servers} }}
    raft_snapshot_interval = "1s"
    raft_snapshot_threshold = {snapshot-threshold}
    raft_trailing_logs = {trailing-logs}
peers: direct
ports: {serf: 8301}
health: /v1/kv/?keys&consistent
clock: kernel
run: {nodes: 3, faults: [kill, pause]}

api: http
http:  # No status is listed under 'failed': a write that ends with HTTP 500 may still be committed.
  read: GET /v1/kv/{key}?raw&consistent
  write: PUT /v1/kv/{key} {value}
  cas: PUT /v1/kv/{key}?cas={version} {value}
  version: X-Consul-Index  # for a single key, its ModifyIndex
  refused: 200 false
  leads: {ask: GET /v1/agent/self, value: /Stats/raft/state, is: Leader}
  remove: DELETE /v1/kv/{prefix}?recurse

variants:  # hunts choose one value of each
  nodes: [1, 3, 3, 3, 3, 5]
  snapshot-threshold: [default, 20, 200]
  trailing-logs: [default, 10]
  cleanup-dead-servers: [true, false]
snapshot-after:
  - {writes: 100, arguments: [snapshot-threshold=20, trailing-logs=10]}
maintenance:
  backup:
    description: Take a Raft snapshot on one server and download it
    requests: GET /v1/snapshot?stale
  reload:
    description: Reload one server's configuration
    requests: PUT /v1/agent/reload
