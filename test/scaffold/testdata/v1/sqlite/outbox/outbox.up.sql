-- Events that are stored with the change they tell of, and published later by the
-- relay. id, aggregatetype, aggregateid, type and payload have the names that
-- Debezium's outbox event router reads. Times are milliseconds since 1970.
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
    retry_at      INTEGER
);

-- What waits, in order; it stays small however many published rows are kept.
CREATE INDEX outbox_waiting ON outbox (position) WHERE published_at IS NULL;
-- Keys whose first row the broker has refused.
CREATE INDEX outbox_refused ON outbox (aggregatetype, aggregateid) WHERE published_at IS NULL AND retry_at IS NOT NULL;
CREATE INDEX outbox_published ON outbox (published_at) WHERE published_at IS NOT NULL;

-- One row: its owner is the relay that publishes, until expires_at. SQLite has no
-- row locks, and a transaction held open while the broker answers would keep
-- everybody else from writing.
CREATE TABLE outbox_relay (
    name       TEXT    PRIMARY KEY,
    owner      TEXT    NOT NULL,
    expires_at INTEGER NOT NULL
);
INSERT INTO outbox_relay (name, owner, expires_at) VALUES ('relay', '', 0);
