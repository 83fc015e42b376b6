services:
  a: {image: x, volumes: ["./missing.d:/etc/missing.d"]}
