# A server that crashes two seconds after each of its first starts, after a job.
x-busybox: &busybox {image: "faultline/net:latest", pull_policy: never}

services:
  job:
    <<: *busybox
    command: sh -c 'exit ${JOB_CODE:-0}'
  server:
    <<: *busybox
    command: sh -c 'httpd -p 80 -h /etc; echo >>/starts; [ $$(wc -l </starts) -le ${CRASHES:-2} ] || sleep 99; sleep 2; exit 7'
    expose: [80]
    restart: ${RESTART:-no}
    depends_on: {job: {condition: service_completed_successfully}}

x-faultline:
  clients: [server]
  setup: [GET /hosts]  # This needs a patched JVM, which cannot ask Docker for the image.
  run: {faults: none, duration: 7s, recovery: 5s}
