CREATE TABLE orders (id text PRIMARY KEY, status text NOT NULL DEFAULT 'placed', version bigint NOT NULL DEFAULT 0);
CREATE TABLE accounts (id text PRIMARY KEY, cents bigint NOT NULL);
CREATE TABLE inbox (id text PRIMARY KEY);
CREATE TABLE outbox (id bigserial PRIMARY KEY, topic text NOT NULL, payload bytea NOT NULL);
CREATE TABLE receipts (order_id text PRIMARY KEY, cents bigint NOT NULL);
