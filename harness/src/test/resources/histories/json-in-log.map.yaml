rows: {pattern: '.* history: (?<json>.*)'}
