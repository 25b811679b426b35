topics:
  prices: {ordered: true, reason: handlers keep the last price}
  stock.updated: {ordered: false, reason: handlers compare versions}
