# PublishedSecretsIT replaces the words between at signs.
name: leak
services:
  postgres:
    image: leak
    command: [/leak, "--admin-password=@COMMAND@"]
    expose: [8000]
    volumes: ["data:/data", "./leaks.txt:/leaks.txt:ro", "./settings:/settings:ro"]
    env_file: app.env
    environment:
      DATABASE_URL: postgres://app:${DB_PASSWORD}@db/app
      BROKER: amqp://app:@URL@@broker
      SECRET_KEY_BASE: "@INLINE@"
      POSTGRES_PASSWORD: postgres
      HOST_TOKEN:
      REFUSE:
    secrets: [{source: licence, target: /licence}, signer]
volumes: {data: {}}
secrets:
  licence: {file: licence.txt}
  signer: {environment: SIGNER}
x-faultline:
  http: {headers: {Authorization: Bearer @HEADER@}}
  operations: {ping: {do: "POST /?password=@QUERY@"}}
  rules: {key: {ask: GET /key, always: "@ENV_FILE@"}}
  run: {cluster: simulated, faults: kill, duration: 3s, every: 2s, fault-duration: 300ms, rate: 60, recovery: 1s}
