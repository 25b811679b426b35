CREATE TABLE wallets (id text PRIMARY KEY, cents bigint NOT NULL, points bigint NOT NULL);
CREATE TABLE orders (id text PRIMARY KEY, status text NOT NULL);
