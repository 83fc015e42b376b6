services:
  a: {image: x, networks: {back: {ipv4_address: 10.20.20.2}}, extra_hosts: {v6: "::1"}}
  b: {image: x, networks: [back], extra_hosts: ["one=10.1.1.1", "one:10.1.1.2", "six=[::2]"]}
networks:
  back: {ipam: {config: [{subnet: 10.20.20.0/24}]}}
