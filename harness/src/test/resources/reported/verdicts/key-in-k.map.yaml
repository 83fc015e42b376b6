key: .k
