functions:
  (example.org/service/wallets.Store).Debit: {handle: 0, sql: "UPDATE wallets SET cents = cents - $1.Cents WHERE id = $1.ID"}
