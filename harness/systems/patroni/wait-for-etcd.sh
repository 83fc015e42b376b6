#!/bin/sh
# Waits until an etcd member knows the version of its cluster: wait-for-etcd.sh HOST:PORT
# Patroni chooses its API by that version, and exits if it is still "not_decided".
exec python3 - "$1" <<'PYTHON'
import http.client, json, sys, time

while True:
    etcd = http.client.HTTPConnection(sys.argv[1])
    etcd.request("GET", "/version")
    versions = json.load(etcd.getresponse())
    if versions["etcdcluster"].split(".")[:2] == versions["etcdserver"].split(".")[:2]:
        break
    time.sleep(0.5)
PYTHON
