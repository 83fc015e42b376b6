# Describes how to start a node of the service, and names the driver that clients use.
name: kv-service
program: etcd
arguments:
  - --name={node}
  - --data-dir={data}
  - --listen-client-urls=http://{client}
  - --advertise-client-urls=http://{client}
  - --listen-peer-urls=http://{peer}
  - --initial-advertise-peer-urls=http://{peer}
  - --initial-cluster={cluster:NODE=http://ADDRESS}
peers: direct
client: com.example.kv.GrpcDriver
