topics: {"*": {ordered: false, reason: "each run uses only one service"}}
