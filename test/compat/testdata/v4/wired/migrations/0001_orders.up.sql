CREATE TABLE orders (id text);
CREATE TABLE accounts (id text PRIMARY KEY, balance bigint NOT NULL);
