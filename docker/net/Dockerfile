# Owns a node's network namespace, and changes packet filter rules. docker/README.md describes both uses.
# A base image without apk must already contain nft, ss, socat and busybox, as the one from docker/local-base does.
ARG BASE=alpine:3.22
FROM ${BASE}
LABEL dev.faultline.image=net
RUN if command -v apk >/dev/null; then apk add --no-cache nftables iproute2-ss socat; fi
COPY agent answer /opt/faultline/
ENV AGENT_PORT=7999
CMD ["/opt/faultline/agent"]
