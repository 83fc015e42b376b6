x-empty: &empty ""
services:
  a:
    image: x
    command: 'echo "a\tb\"c" a\ b ''x\y'' "" `id -u` $(id -g) #c'
    entrypoint: ""
    environment:
      OCTAL: 010
      HEX: 0x10
      FLOAT: 1.10
      BOOLEAN: True
      WORD: yes
      QUOTED: "010"
      EMPTY: ""
      ALIAS: *empty
      FROM_HOST: ~
      BRACES: "${UNSET:-{}}"
      AFTER: "${UNSET:-a}}{"
      UNBALANCED: "${UNSET:-a{b}"
  b: {image: x, command: "run 2>log && exit", environment: [EMPTY=, UNSET, "EQUALS=a=b"]}
  c: {image: x, env_file: [one.env, two.env], environment: {ONE: "7"}}
  d: {image: x, env_file: one.env, environment: [ONE]}
