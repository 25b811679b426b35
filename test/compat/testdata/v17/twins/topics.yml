topics: {placed: {delivery: best-effort, reason: "a nightly job sends what is missing"}}
topics: {reserved: {delivery: best-effort, reason: "only a hint"}}
