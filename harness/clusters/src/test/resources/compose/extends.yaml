services:
  a:
    extends: {file: base/common.yaml, service: server}
    environment: {B: a, C: a}
    env_file: [one.env]
    command: [other]
    cap_add: [NET_ADMIN, SYS_TIME]
    volumes: [./new:/data]
    healthcheck: {test: status}
    sysctls: {kernel.shmmax: 1000}
    deploy: {replicas: 2, resources: {limits: {memory: 1.5GiB, pids: 7}}}
  b:
    extends: a
    environment: !override {ONLY: b}
    volumes: !reset []
    depends_on: [a]
  c:
    extends: {service: b}
    image: other
    entrypoint:
    environment: {ONLY: }
    depends_on: {b: {condition: service_healthy}}
  d:
    extends: a
    deploy: {resources: {limits: {pids: !reset null}}}
    healthcheck: !reset null
