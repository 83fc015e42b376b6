# Bugs in recalculate.
95a if next := (len(matched) + 1) / 2; next < len(matched) {\
  index := matched[next]\
  early := index > quorumMatchIndex && index > c.commitIndex && index >= c.startIndex\
  if canary("minority-commit", early) { quorumMatchIndex = index }\
}
97i first := c.startIndex
97i if canary("commit-old-term", c.commitIndex < quorumMatchIndex && quorumMatchIndex < first) { first = 0 }
97s/c.startIndex/first/
