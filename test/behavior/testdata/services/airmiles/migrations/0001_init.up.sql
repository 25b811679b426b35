CREATE TABLE vouchers (
    id text PRIMARY KEY,
    status text NOT NULL
);

CREATE TABLE members (
    id text PRIMARY KEY,
    tier text NOT NULL,
    miles bigint NOT NULL DEFAULT 0,
    lounge_passes bigint NOT NULL DEFAULT 0
);

CREATE TABLE receipts (
    consumer text NOT NULL,
    event_id text NOT NULL,
    PRIMARY KEY (consumer,event_id)
);
