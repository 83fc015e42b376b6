model: map
absent: [0]
