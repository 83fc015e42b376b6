#!/usr/bin/env bash
# Copies these files into a directory, and makes a correct and a broken build of each system there.
# Usage: build.sh DIRECTORY JAVA_HOME SPRING_BOOT_LOADER_JAR [images]
set -euo pipefail
cp -r "$(dirname "$0")/." "$1"
cd "$1"
chmod +x commands/*
"$2/bin/javac" --release 25 -d jar/BOOT-INF/classes Store.java
(cd jar && "$2/bin/jar" -xf "$3" org META-INF/services)
echo 'Start-Class: Store' >manifest
"$2/bin/jar" -c -f store.jar -m manifest -e org.springframework.boot.loader.launch.JarLauncher -C jar .
cc -static -o client client.c

# image NAME BASE INSTRUCTION... builds faultline-test/NAME for the current build. It never pulls the base.
image() {
  [ "$2" = scratch ] || docker image inspect "$2" >/dev/null || { echo "run docker/build-images first"; exit 1; }
  printf '%s\n' "FROM $2" "${@:3}" >"$build/Dockerfile"
  docker build -q -t "faultline-test/$1:$build" "$build"
}

builds=(correct broken)
for broken in 0 1; do
  build=${builds[broken]}
  mkdir "$build"
  cc -static -DBROKEN=$broken -o "$build/store" store.c
  cc -static -DBROKEN=$broken -DETCD="\"$(command -v etcd)\"" -o "$build/etcd" etcd.c
  cc -static -DBROKEN=$broken -o "$build/shop" shop.c
  cp store.jar "$build"
  sed "s/BROKEN/$broken/" java.yaml >"$build/java.yaml"
  [ "${4:-}" = images ] || continue

  cc -static -DBROKEN=$broken -DETCD='"/usr/local/bin/etcd"' -o "$build/etcd-in-image" etcd.c
  image store scratch 'COPY store /' 'ENTRYPOINT ["/store"]'
  image shop scratch 'COPY shop /' 'ENTRYPOINT ["/shop"]'
  image etcd faultline/etcd:latest 'COPY etcd-in-image /wrapper/etcd' 'ENV PATH=/wrapper'
  image java faultline/raft-server:latest 'COPY store.jar /store/' \
    "ENTRYPOINT [\"java\", \"-XX:TieredStopAtLevel=1\", \"-jar\", \"/store/store.jar\", \"$broken\"]"
done
