# The harness itself: `docker run faultline/faultline run …`. docs/how-to/install.md has the rest.
# The base is any JRE 25 with a shell, so that the jobs of CI systems run in it. docker/build-images lays out target/release.
ARG BASE=eclipse-temurin:25-jre
FROM ${BASE}
LABEL dev.faultline.image=faultline
COPY target/release/ /opt/faultline/
ENV PATH=/opt/faultline:${PATH} \
    LANG=C.UTF-8 \
    XDG_CACHE_HOME=/opt/cache \
    FAULTLINE_STATE=/tmp/faultline
# The first start makes the caches for fast starts, with a short run; nobody can write to them later.
RUN faultline list models >/dev/null && ls /opt/cache/faultline/*/node-*.aot && rm -rf /tmp/* && mkdir -m 1777 /work
WORKDIR /work
USER 1000:1000
ENTRYPOINT ["faultline"]
CMD ["--help"]
