CREATE TABLE picklists (
    id text PRIMARY KEY,
    status text NOT NULL
);

CREATE TABLE items (
    sku text PRIMARY KEY,
    on_hand bigint NOT NULL DEFAULT 0,
    price_cents bigint NOT NULL DEFAULT 0,
    revision bigint NOT NULL DEFAULT 0
);

CREATE TABLE inbox (
    message_id text PRIMARY KEY,
    received_at timestamptz NOT NULL DEFAULT now()
);
