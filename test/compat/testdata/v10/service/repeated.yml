topics: {placed: {delivery: best-effort, reason: "A nightly export makes up for it"}}
topics: {scanned: {ordered: true, reason: "One scanner, one consumer"}}
