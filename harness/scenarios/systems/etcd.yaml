# The equivalent of '--system etcd' as a system file. Copy it for a similar system, or to change how etcd is started:
#   ./faultline run --system harness/scenarios/systems/etcd.yaml --nodes 3
name: etcd-described
description: etcd 3.3 and later, from a file

program: etcd                # for processes; looked up on the PATH
image: faultline/etcd:latest # for containers
entry-point: [etcd]
data: /data
ports: {client: 2379, peer: 2380, metrics: 2381}

# Each member has one peer URL for the whole cluster, and most messages travel on a stream that the receiver opened.
# Peer traffic can therefore reach the link proxies only through a SOCKS5 proxy, which Go reads from HTTP_PROXY.
peers: socks
arguments:
  - --name={node}
  - --data-dir={data}
  - --listen-client-urls={scheme}://{client}
  - --advertise-client-urls={scheme}://{advertised-client}
  - --listen-peer-urls={scheme}://{peer}
  - --initial-advertise-peer-urls={scheme}://{advertised}
  - --initial-cluster={cluster:NODE=SCHEME://ADDRESS}
  - --initial-cluster-state=new
  - --initial-cluster-token=faultline
  - --listen-metrics-urls=http://{metrics}
  - --strict-reconfig-check=false # otherwise etcd refuses membership changes for 5 s after a fault
  - --heartbeat-interval={heartbeat.ms}
  - --election-timeout={election.ms}
environment: # keeps the user's own proxy settings from affecting peer traffic
  HTTP_PROXY: "{socks:socks5://ADDRESS}"
  HTTPS_PROXY: "{socks:socks5://ADDRESS}"
  http_proxy: ""
  https_proxy: ""
  NO_PROXY: ""
  no_proxy: ""
  ETCD_LOGGER: zap # etcd 3.3 rejects the equivalent flag but ignores the variable

members: # nodes are replaced through the API; a new member gets these settings
  arguments: [--initial-cluster-state=existing]

tls: # additional settings for --tls
  arguments:
    - --cert-file={tls.certificate}
    - --key-file={tls.key}
    - --trusted-ca-file={tls.authority}
    - --client-cert-auth
    - --peer-cert-file={tls.certificate}
    - --peer-key-file={tls.key}
    - --peer-trusted-ca-file={tls.authority}
    - --peer-client-cert-auth

health: /health      # answers 200 when a linearizable read succeeds
peer-health: /version
clock: kernel        # Go reads the time from the kernel without libc
api: etcd-v3

variants: # hunts choose one value of each; small limits make rare code paths common
  nodes: [1, 1, 3, 3, 3, 3, 3, 3, 3, 5]
  --snapshot-count: [default, 10, 50, 200]
  --snapshot-catchup-entries | --experimental-snapshot-catchup-entries: [5, 50]
  --compaction-batch-limit | --experimental-compaction-batch-limit: [default, 1, 2, 5, 20]
  --backend-batch-limit: [default, default, 5, 50]
  --backend-batch-interval: [default, default, 20ms, 1s]
  --watch-progress-notify-interval | --experimental-watch-progress-notify-interval: [default, 100ms]
  --pre-vote: [true, false]
  --backend-bbolt-freelist-type | --experimental-backend-bbolt-freelist-type: [array, map]
  --bootstrap-defrag-threshold-megabytes | --experimental-bootstrap-defrag-threshold-megabytes: [default, 1]
  # The leader compares hashes of the members' old revisions, and stops all writes if they differ.
  --corrupt-check-time | --experimental-corrupt-check-time: [default, default, default, 2s]
  --experimental-compact-hash-check-enabled: [default, default, default, true]
  --experimental-compact-hash-check-time: [1s]
variant-probe: [--version] # 'etcd FLAG --version' fails if this version lacks the flag

hunt:
  short-election-timeout: 200ms

# A follower that misses this many writes needs a snapshot. The first 512 are in flight, and arrive after a partition.
snapshot-after:
  - {writes: 600, arguments: [--snapshot-count=20, --snapshot-catchup-entries=10]}
  - {writes: 600, arguments: [--snapshot-count=20, --experimental-snapshot-catchup-entries=10]}
  - {writes: 5800, arguments: [--snapshot-count=200]} # before 3.5.14, a leader always keeps 5,000 entries

maintenance:
  defragment:
    description: Rewrite one member's database file
    requests: POST /v3/maintenance/defragment {}
  compact:
    description: Discard all revisions before the newest
    requests:
      - POST /v3/maintenance/status {}
      - 'POST /v3/kv/compaction {"revision": "{/header/revision}"}'
  transfer-leadership:
    description: Make one member the leader
    any-node: true # only the leader accepts the second request
    requests:
      - POST /v3/maintenance/status {}
      - 'POST /v3/maintenance/transfer-leadership {"targetID": "{/header/member_id}"}'
  backup:
    description: Download a snapshot of one member's database
    requests: POST /v3/maintenance/snapshot {}
