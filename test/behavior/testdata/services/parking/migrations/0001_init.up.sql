CREATE TABLE permits (
    id text PRIMARY KEY,
    state text NOT NULL
);

CREATE TABLE lots (
    id text PRIMARY KEY,
    occupied bigint NOT NULL DEFAULT 0,
    takings bigint NOT NULL DEFAULT 0
);

CREATE TABLE gates (
    id text PRIMARY KEY,
    mode text NOT NULL,
    reported_at timestamptz NOT NULL DEFAULT 'epoch'
);

CREATE TABLE consumed (
    event_id text PRIMARY KEY
);
