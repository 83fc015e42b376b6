services:
  root:
    image: store:${TAG:-1}
    environment: [A=root, B=root, FROM_HOST]
    env_file: base.env
    cap_add: [NET_ADMIN]
    volumes: [./conf:/conf:ro, ./old:/data, {type: bind, source: logs, target: /logs}]
  server:
    extends: root
    command: serve --port 80
    entrypoint: [init, --]
    healthcheck: {test: [CMD, ping], interval: 2s, retries: 3}
    sysctls: [net.core.somaxconn=1024]
    deploy: {resources: {limits: {memory: 1g, cpus: "0.5"}}}
