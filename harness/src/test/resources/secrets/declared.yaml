# Refers to the variable LICENCE in each kind of setting.
name: declared
program: [python3, "{here}/declared.py", "{client.port}", "{data}/licence", "{env:LICENCE}"]
options: {grant: "{env:LICENCE}"}
arguments: ["{env:LICENCE}", "{grant}"]
environment: {GRANT: "{env:LICENCE}"}
files: {licence: "{env:LICENCE}", log4j.xml: "${{env:NOT_OURS}}"}
peers: direct
setup:
  - 'POST /setup?q={env:LICENCE} {"q": {env:LICENCE}}'
  - printf %s {env:LICENCE} >from-shell
http:
  headers: {X-Grant: "{env:LICENCE}"}
  read: GET /read?key={key}&q={env:LICENCE}
  write: 'PUT /write?q={env:LICENCE} {"key": "{key}", "value": {value}, "q": "{env:LICENCE}"}'
run: {nodes: 1, cluster: process, faults: none, duration: 1s, rate: 20, arguments: "{env:LICENCE}"}
