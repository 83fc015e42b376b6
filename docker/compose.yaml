# Three-node clusters of etcd and of the bundled Raft server for manual use, configured as in etcd's documentation.
# Build the images first with docker/build-images.
#
#   docker compose -f docker/compose.yaml --profile etcd up -d
#   etcdctl --endpoints=localhost:2379,localhost:22379,localhost:32379 put greeting hello
#   etcdctl --endpoints=localhost:2379,localhost:22379,localhost:32379 endpoint status -w table
#
#   docker compose -f docker/compose.yaml --profile raft up -d
#   etcdctl --endpoints=localhost:2479,localhost:22479,localhost:32479 put greeting hello
#   curl localhost:2481/health
#
#   docker kill faultline-raft-2            # then: docker start faultline-raft-2
#   docker compose -f docker/compose.yaml --profile raft --profile etcd down -v    # -v also deletes the data
#
# To inject faults into the same services and check the result (docs/how-to/compose.md):
#
#   COMPOSE_PROFILES=raft ./faultline run --system docker/compose.yaml
#   COMPOSE_PROFILES=etcd ./faultline hunt --system docker/compose.yaml
#
# If etcdctl is not installed: docker exec faultline-etcd-1 etcdctl put greeting hello
# Both clusters can run at the same time. Ports are published on 127.0.0.1 only.
name: faultline

x-faultline:
  api: etcd-v3

x-raft: &raft
  image: faultline/raft-server:latest
  pull_policy: never
  profiles: [raft]
  # No health check, because the image may have no shell. GET /health on the metrics port reports whether there is a
  # leader.

x-etcd: &etcd
  image: faultline/etcd:latest
  pull_policy: never
  profiles: [etcd]
  healthcheck:
    test: [CMD, etcdctl, endpoint, health]
    interval: 5s
    timeout: 3s
    start_period: 10s

services:
  raft1:
    <<: *raft
    container_name: faultline-raft-1
    command:
      - --name=raft1
      - --data-dir=/data
      - --listen-client=0.0.0.0:2379
      - --listen-peer=0.0.0.0:2380
      - --listen-metrics=0.0.0.0:2381
      - --initial-cluster=raft1=raft1:2380,raft2=raft2:2380,raft3=raft3:2380
      - --client-addresses=raft1=localhost:2479,raft2=localhost:22479,raft3=localhost:32479
    ports: ["127.0.0.1:2479:2379", "127.0.0.1:2481:2381"]
    volumes: ["raft1:/data"]
  raft2:
    <<: *raft
    container_name: faultline-raft-2
    command:
      - --name=raft2
      - --data-dir=/data
      - --listen-client=0.0.0.0:2379
      - --listen-peer=0.0.0.0:2380
      - --listen-metrics=0.0.0.0:2381
      - --initial-cluster=raft1=raft1:2380,raft2=raft2:2380,raft3=raft3:2380
      - --client-addresses=raft1=localhost:2479,raft2=localhost:22479,raft3=localhost:32479
    ports: ["127.0.0.1:22479:2379", "127.0.0.1:22481:2381"]
    volumes: ["raft2:/data"]
  raft3:
    <<: *raft
    container_name: faultline-raft-3
    command:
      - --name=raft3
      - --data-dir=/data
      - --listen-client=0.0.0.0:2379
      - --listen-peer=0.0.0.0:2380
      - --listen-metrics=0.0.0.0:2381
      - --initial-cluster=raft1=raft1:2380,raft2=raft2:2380,raft3=raft3:2380
      - --client-addresses=raft1=localhost:2479,raft2=localhost:22479,raft3=localhost:32479
    ports: ["127.0.0.1:32479:2379", "127.0.0.1:32481:2381"]
    volumes: ["raft3:/data"]

  etcd1:
    <<: *etcd
    container_name: faultline-etcd-1
    command:
      - --name=etcd1
      - --data-dir=/data
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://127.0.0.1:2379
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://etcd1:2380
      - --initial-cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
      - --initial-cluster-token=faultline-compose
      - --initial-cluster-state=new
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["etcd1:/data"]
  etcd2:
    <<: *etcd
    container_name: faultline-etcd-2
    command:
      - --name=etcd2
      - --data-dir=/data
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://127.0.0.1:22379
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://etcd2:2380
      - --initial-cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
      - --initial-cluster-token=faultline-compose
      - --initial-cluster-state=new
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["etcd2:/data"]
  etcd3:
    <<: *etcd
    container_name: faultline-etcd-3
    command:
      - --name=etcd3
      - --data-dir=/data
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://127.0.0.1:32379
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://etcd3:2380
      - --initial-cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
      - --initial-cluster-token=faultline-compose
      - --initial-cluster-state=new
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["etcd3:/data"]

volumes:
  raft1: {}
  raft2: {}
  raft3: {}
  etcd1: {}
  etcd2: {}
  etcd3: {}
