# An order service whose outbox relay can lose a message on its way from PostgreSQL to NATS.
# Needs the Debian packages postgresql, nats-server and python3-psycopg2.
name: shop
options: {fixed: no}  # --arguments fixed=yes turns the fix on
roles:
  db:
    system: postgresql
    setup:
      sql:
        - create table if not exists orders (id bigint primary key)
        - create table if not exists outbox (order_id bigint)
        - create table if not exists shipments (order_id bigint primary key)
    arguments: [isolation=read-committed]
  nats:
    program: nats-server
    arguments: [--addr, "{client.host}", --port, "{client.port}"]
  shipping:
    program: ./shipping.py
    arguments: ["{db.client}", "{nats.client}"]
    after: [db, nats]
  app:
    program: ./orders.py
    arguments: ["{client.port}", "{db.client}", "{nats.client}", "fixed={fixed}"]
    after: [db, nats]
clients: app
operations:
  order:
    arguments: {id: unique}
    do: PUT /orders/{id}
rules:
  stored: {role: db, ask: select id from orders, recovered: each order.id exactly once}
  shipped: {role: db, ask: select order_id from shipments, eventually: each order.id exactly once, within: 10s}
