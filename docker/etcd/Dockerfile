# An etcd node, with etcdctl included. Usage: `docker run IMAGE --data-dir /data …`.
# No ETCD_* variables are set, because etcd refuses to start if an option is given both as a flag and as a variable.
ARG BASE=quay.io/coreos/etcd:v3.5.16
FROM ${BASE}
LABEL dev.faultline.image=etcd
WORKDIR /data
EXPOSE 2379 2380
ENTRYPOINT ["etcd"]
CMD []
