CREATE TABLE campaigns (
    id text PRIMARY KEY,
    phase text NOT NULL,
    raised bigint NOT NULL DEFAULT 0,
    matched bigint NOT NULL DEFAULT 0
);

CREATE TABLE backers (
    id text PRIMARY KEY,
    address text NOT NULL,
    revision bigint NOT NULL DEFAULT 0
);

CREATE TABLE event_records (
    event_id text PRIMARY KEY,
    created_at timestamptz NOT NULL DEFAULT now()
);
