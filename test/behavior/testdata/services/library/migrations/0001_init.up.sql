CREATE TABLE loans (
    id text PRIMARY KEY,
    state text NOT NULL,
    returned_at timestamptz
);

CREATE TABLE patrons (
    id text PRIMARY KEY,
    email text NOT NULL,
    changed_at timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE fines (
    id bigserial PRIMARY KEY,
    patron_id text NOT NULL,
    cents bigint NOT NULL DEFAULT 0
);

CREATE TABLE titles (
    isbn text PRIMARY KEY,
    copies bigint NOT NULL DEFAULT 0
);

CREATE TABLE handled_messages (
    id text PRIMARY KEY
);
