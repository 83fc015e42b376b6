model: register
key: .id
