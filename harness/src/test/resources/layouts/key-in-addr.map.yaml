model: register
key: .addr
