model: map
absent: ['']
