-- Messages that a consumer has applied. The primary key is what keeps the second
-- delivery out. processed_at is milliseconds since 1970.
CREATE TABLE inbox (
    consumer     TEXT    NOT NULL,
    message_id   TEXT    NOT NULL,
    processed_at INTEGER NOT NULL DEFAULT (CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER)),
    PRIMARY KEY (consumer, message_id)
) WITHOUT ROWID;
CREATE INDEX inbox_processed ON inbox (processed_at);
