package wallets
