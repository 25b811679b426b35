-- Messages that are stored with the change they describe and published later by
-- the relay. Debezium's outbox event router reads id, aggregatetype, aggregateid
-- and payload. Times are Unix milliseconds.
CREATE TABLE outbox (
    position      INTEGER PRIMARY KEY AUTOINCREMENT,
    id            TEXT    NOT NULL UNIQUE,
    aggregatetype TEXT    NOT NULL,
    aggregateid   TEXT    NOT NULL,
    type          TEXT    NOT NULL,
    payload       BLOB    NOT NULL,
    created_at    INTEGER NOT NULL DEFAULT (CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER)),
    published_at  INTEGER,
    attempts      INTEGER NOT NULL DEFAULT 0,
    retry_at      INTEGER,
    topic         TEXT,
    message_key   BLOB,
    headers       TEXT,
    tombstone     INTEGER NOT NULL DEFAULT FALSE,
    refusals      INTEGER NOT NULL DEFAULT 0,
    last_error    TEXT,
    parked_at     INTEGER
);

-- Unpublished rows. The index stays small however many published rows are kept.
CREATE INDEX outbox_waiting ON outbox (position) WHERE published_at IS NULL;
-- Keys that wait behind a failed row.
CREATE INDEX outbox_refused ON outbox (aggregatetype, aggregateid) WHERE published_at IS NULL AND retry_at IS NOT NULL;
CREATE INDEX outbox_published ON outbox (published_at) WHERE published_at IS NOT NULL;

-- The owner of the only row publishes until expires_at. SQLite has no row locks,
-- and a transaction that waited for the broker would block all other writers.
CREATE TABLE outbox_relay (
    name       TEXT    PRIMARY KEY,
    owner      TEXT    NOT NULL,
    expires_at INTEGER NOT NULL
);
INSERT INTO outbox_relay (name, owner, expires_at) VALUES ('relay', '', 0);
