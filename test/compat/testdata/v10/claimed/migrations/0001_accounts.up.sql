CREATE TABLE accounts (id text PRIMARY KEY, balance bigint NOT NULL, opened_at timestamptz);
