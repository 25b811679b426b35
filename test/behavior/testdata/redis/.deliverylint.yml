messages: {"example.com/services/cache.Credited": {id: EventID}}
topics: {orders: {ordered: false, reason: "each run uses only one service"}}
