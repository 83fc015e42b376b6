model: cas-register
absent: [""]
