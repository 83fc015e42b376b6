model: queue
key: .queue
