model: cas-register=5
rows: .ops
