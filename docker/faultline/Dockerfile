# The Faultline CLI. Usage: `docker run faultline/faultline run …`. See docs/how-to/install.md.
# The base can be any JRE 25 image with a shell, which CI jobs need. docker/build-images prepares target/release.
ARG BASE=eclipse-temurin:25-jre
FROM ${BASE}
LABEL dev.faultline.image=faultline
COPY target/release/ /opt/faultline/
ENV PATH=/opt/faultline:${PATH} \
    LANG=C.UTF-8 \
    XDG_CACHE_HOME=/opt/cache \
    FAULTLINE_STATE=/tmp/faultline
# The first start creates the JVM's AOT caches with a short training run. Do it now: otherwise every container would
# repeat it. Any user may add the other caches, which the simulators need.
RUN faultline list models >/dev/null && faultline check --help >/dev/null && \
    ls /opt/cache/faultline/*/node-*.aot && rm -rf /tmp/* && mkdir -m 1777 /work && chmod 1777 /opt/cache/faultline
WORKDIR /work
USER 1000:1000
ENTRYPOINT ["faultline"]
CMD ["--help"]
