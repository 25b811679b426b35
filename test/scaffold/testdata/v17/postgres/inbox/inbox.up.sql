-- Messages that a consumer has applied. The primary key rejects a second delivery,
-- even a concurrent one.
CREATE TABLE IF NOT EXISTS inbox (
    consumer     varchar(128) NOT NULL,
    message_id   varchar(255) NOT NULL,
    processed_at timestamptz  NOT NULL DEFAULT now(),
    PRIMARY KEY (consumer, message_id)
);
CREATE INDEX IF NOT EXISTS inbox_processed ON inbox (processed_at);
