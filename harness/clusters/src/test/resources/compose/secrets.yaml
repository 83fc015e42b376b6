services:
  a:
    image: x
    secrets: [key, {source: token, target: other, uid: "70", mode: 0440}]
    configs: [inline, {source: key, target: /etc/key}]
secrets:
  key: {file: ./one.env}
  token: {environment: FROM_HOST}
configs:
  key: {file: two.env}
  inline: {content: "peer=${FROM_HOST}\n"}
