# A node of the bundled server. Build the jars first with `./mvnw package -pl docker/raft-server -am`, or use
# docker/build-images, which builds both the jars and the image.
# The base can be any image with Java 25 or later on the PATH. No shell is needed at build time or at run time.
ARG BASE=eclipse-temurin:25-jre
FROM ${BASE}
LABEL dev.faultline.image=raft
COPY target/image/lib/ /opt/faultline/lib/

# Create the AOT cache (JEP 514) by starting a node, which exits at once because its standard input is at end of file.
# This must happen in the image, because a cache is valid only for the JVM, jars and flags that created it. The node's
# data goes to /dev/shm, which is not saved in the image.
RUN ["java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=0.2", \
     "-XX:Tier0InvokeNotifyFreqLog=4", "-Xms32m", "-XX:NewSize=24m", "-Xmx160m", \
     "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", \
     "-XX:-UsePerfData", "-XX:AOTCacheOutput=/opt/faultline/node.aot", "-cp", "/opt/faultline/lib/*", \
     "dev.faultline.raft.server.Main", "--data-dir", "/dev/shm/training", "--listen-metrics", "127.0.0.1:2381", "--exit-with-stdin"]

WORKDIR /data
EXPOSE 2379 2380 2381
# The same JVM flags as for nodes outside containers (see BundledServer). Set JDK_JAVA_OPTIONS to add more.
ENTRYPOINT ["java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=0.2", \
     "-XX:Tier0InvokeNotifyFreqLog=4", "-Xms32m", "-XX:NewSize=24m", "-Xmx160m", \
     "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", \
     "-XX:AOTCache=/opt/faultline/node.aot", "-cp", "/opt/faultline/lib/*", \
     "dev.faultline.raft.server.Main"]
CMD ["--help"]
