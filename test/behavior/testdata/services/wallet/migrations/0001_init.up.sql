CREATE TABLE payments (
    id text PRIMARY KEY,
    account_id text NOT NULL,
    amount bigint NOT NULL DEFAULT 0,
    status text NOT NULL
);

CREATE TABLE accounts (
    id text PRIMARY KEY,
    display_name text NOT NULL,
    balance bigint NOT NULL DEFAULT 0,
    cashback bigint NOT NULL DEFAULT 0
);

CREATE TABLE processed_events (
    event_id text PRIMARY KEY,
    processed_at timestamptz NOT NULL DEFAULT now()
);
