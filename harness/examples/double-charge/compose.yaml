# The system of payments.yaml, as container images. See "Simulate the services" in docs/how-to/compose.md.
name: payments

services:
  db:
    image: ${POSTGRES_IMAGE:-postgres:15}
    environment: {POSTGRES_HOST_AUTH_METHOD: trust}
    expose: [5432]
    configs: [{source: schema, target: /docker-entrypoint-initdb.d/schema.sql}]
    healthcheck: {test: [CMD, pg_isready, -h, 127.0.0.1, -U, postgres], interval: 2s}
  app:
    image: payments:buggy
    pull_policy: never
    init: true
    environment: {DATABASE: "db:5432"}
    expose: [8080]
    depends_on: {db: {condition: service_healthy}}

configs:
  schema:
    content: |
      create table charges (order_id bigint, cents int);
      create table idempotency_keys (order_id bigint primary key);

x-faultline:
  clients: app
  roles:
    db:
      libraries: ["org.postgresql:postgresql:42.7.13"]
      jdbc: {url: "jdbc:postgresql://{client}/postgres?user=postgres&connectTimeout=2"}
  http: {failed: [402]}  # the charge was declined
  operations:
    charge:
      arguments: {order: unique, cents: 100..10000}
      do: 'POST /charges {"order": {order}, "cents": {cents}}'
  rules:
    charged-once:
      role: db
      ask: select order_id from charges
      always: each charge.order exactly once
