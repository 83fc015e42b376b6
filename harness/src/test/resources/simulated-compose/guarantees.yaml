# A service exits, or a test command fails, if a setting does not mean what it means in Docker.
x-busybox: &busybox {image: "faultline/net:latest", pull_policy: never}

services:
  setup:
    <<: *busybox
    command: sh -c 'sleep 0.5; echo prepared >> /www/page'
    networks: {default: {aliases: [hidden]}}
    volumes: ["www:/www"]
  db:
    <<: *busybox
    build: .
    command: sh -ec 'test -f /www/page; sleep 0.5; exec httpd -f -p 80 -h /www'
    volumes: ["www:/www"]
    healthcheck: {test: "wget -q -O - http://127.0.0.1/page", interval: 400ms}
    depends_on: {setup: {condition: service_completed_successfully}}
    networks: {back: {aliases: [database], ipv4_address: 10.213.77.5}}
  web:  # Fails at its first start.
    <<: *busybox
    command: sh -c 'mkdir /www && exit 3; hostname > /www/name; exec httpd -f -p 80 -h /www'
    scale: 2
    restart: on-failure
    expose: [80]
    networks: [back]
  tests:
    <<: *busybox
    command:
      - sh
      - -ec
      - |
        wget -q -O /scratch/page http://db/page
        sleep 2
        touch /scratch/ready
        echo '{"antithesis_setup": {"status": "complete"}}' >> $$ANTITHESIS_SDK_LOCAL_OUTPUT
        exec sleep 1000
    depends_on: {db: {condition: service_healthy}}
    networks: [back]
    hostname: tester
    user: "1234:1235"
    init: true
    working_dir: /etc
    environment: {GREETING: hello}
    extra_hosts: ["elsewhere:127.0.0.9"]
    tmpfs: [/scratch]
    configs: [{source: menu, target: /menu, uid: "1234", mode: 0400}]
    secrets: [token]
    volumes: ["./commands:/opt/antithesis/test/v1/main:ro"]

volumes:
  www:
networks:
  back: {ipam: {config: [{subnet: 10.213.77.0/24}]}}
configs:
  menu: {content: crème}
secrets:
  token: {file: ./token.txt}

x-faultline:
  run: {faults: ["kill:db"], duration: 4s, every: 1s, fault-duration: 500ms}
