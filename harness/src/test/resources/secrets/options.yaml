# PublishedSecretsIT replaces the words between at signs.
name: options
program: ./options
options: {db-password: none}
arguments:
  - "{client.port}"
  - "{data}"
  - --inline-token=@SYSTEM_FILE@
  - --config={here}/app.conf
  - --password-file={here}/password.txt
  - --database={data}/database.conf
files: {database.conf: "password={db-password}"}
peers: direct
http: {}
operations: {ping: {do: POST /}}
rules: {zero: {ask: GET /, always: 0}}
run: {nodes: 1, cluster: simulated, faults: kill, duration: 3s, every: 2s, fault-duration: 300ms, rate: 20, recovery: 1s}
