rows: .history
