#!/bin/sh
# Builds a small system in the working directory, in one of the layouts of StoredBuildsIT.
# Usage: build.sh LAYOUT broken|fixed JAVA_HOME. It prints the options that select the system.
set -eu
resources=$(dirname "$0")/..
limit=20
[ "$2" = broken ] || limit=1000000
mkdir -p app/bin app/lib
options="--system app/system.yaml"

# compile OUTPUT [FLAG...]: a store that crashes after $limit requests.
compile() { cc -w -DMAX_REQUESTS=$limit "$resources/confirm/kv.c" -o "$@"; }
# describe PROGRAM
describe() { sed "s#^program:.*#program: $1#" "$resources/confirm/kv.yaml" >app/system.yaml; }

case $1 in
  RELATIVE_PROGRAM) compile app/kv && describe ./kv ;;
  ABSOLUTE_PROGRAM) compile app/bin/kv && describe "$PWD/app/bin/kv" ;;
  RELATIVE_OPTION) compile app/bin/kv && describe missing && options="$options --program app/bin/kv" ;;
  ABSOLUTE_OPTION) compile app/bin/kv && describe missing && options="$options --program $PWD/app/bin/kv" ;;
  LINK_AND_LIBRARY)
    compile app/lib/libkv.so -shared -fPIC -Dmain=serve
    echo 'int serve(int, char **); int main(int n, char **a) { return serve(n, a); }' |
      cc -x c - -o app/bin/kv -Lapp/lib -lkv '-Wl,-rpath,$ORIGIN/../lib'
    ln -sf bin/kv app/kv
    describe ./kv
    ;;
  START_SCRIPT)
    compile app/bin/kv
    printf '#!/bin/sh\nexec "$(dirname "$0")/bin/kv" "$@"\n' >app/start.sh
    chmod +x app/start.sh
    describe ./start.sh
    ;;
  INCLUDED_FILE)
    compile app/kv && describe ./kv
    mv app/system.yaml app/kv.yaml
    printf 'name: roles\nroles: {db: {system: kv.yaml}}\n' >app/system.yaml
    grep ^run: app/kv.yaml | sed 's/nodes: 1, //' >>app/system.yaml
    ;;
  PLUGIN)
    compile app/kv && describe ./kv
    echo "$2" >version
    "$3/bin/jar" -c -f app/lib/plugin.jar version
    options="$options --plugin app/lib/plugin.jar"
    ;;
  TEST_COMMANDS)
    limit=1000000 && compile app/kv && describe ./kv
    sed -i 's/cas: 0, keys: 1, rate: 30, //' app/system.yaml
    printf '#!/bin/sh\nsleep 0.5\n' >app/bin/serial_driver_wait
    printf '#!/bin/sh\n[ %s = fixed ]\n' "$2" >app/bin/eventually_check
    chmod +x app/bin/*
    options="$options --commands app/bin"
    ;;
  MODULE_AND_CLIENT)
    cp "$resources/client-program/client.py" app
    sed 's/^import json/import limits, json/; s/+ delta$/+ delta * (1 + (data.get(key, 0) > limits.LIMIT))/' \
      "$resources/client-program/server.py" >app/server.py
    echo "LIMIT = $((limit / 10))" >app/limits.py
    sed 's/duration: 4s/duration: 2s, faults: none/' "$resources/client-program/store.yaml" >app/system.yaml
    ;;
  JARS) # The new jar has another name, and would come first on the class path.
    rm -rf app/lib/* classes
    sed "s/LIMIT/$limit/" "$resources/builds/Store.java" >Store.java
    "$3/bin/javac" -d classes Store.java
    "$3/bin/jar" -c -f "app/lib/store-$limit.jar" -C classes .
    describe '["{java}", -XX:TieredStopAtLevel=1, -cp, "{here}/lib/*", Store]'
    ;;
  MOUNTED_DIRECTORY)
    sed s/INADDR_LOOPBACK/INADDR_ANY/ "$resources/confirm/kv.c" | cc -w -static -DMAX_REQUESTS=$limit -x c - -o app/bin/kv
    mkdir -p app/bin/empty
    tar --owner=0 --group=0 --mtime=@0 -cf layer -C app/bin empty
    echo '{"os": "linux", "architecture": "amd64", "config": {},
      "rootfs": {"diff_ids": ["sha256:'"$(sha256sum layer | cut -c1-64)"'"]}}' >config
    echo '[{"Config": "config", "RepoTags": ["empty"], "Layers": ["layer"]}]' >manifest.json
    tar -cf empty.tar manifest.json config layer
    echo 'services: {kv: {image: empty, command: [/app/kv, "8080", /app/empty], expose: [8080], volumes: ["./bin:/app"]}}
x-faultline:
  http: {read: "GET /{key}", write: "PUT /{key}?{value}"}
  run: {cas: 0, keys: 1, rate: 30, duration: 2s, faults: none}' >app/system.yaml
    ;;
esac
echo "$options"
