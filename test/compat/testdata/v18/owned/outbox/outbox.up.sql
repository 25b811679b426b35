-- Messages that are stored with the change they describe and published later by
-- the relay. Debezium's outbox event router reads id, aggregatetype, aggregateid
-- and payload.
CREATE TABLE IF NOT EXISTS outbox (
    position      bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    id            uuid         NOT NULL UNIQUE,
    aggregatetype varchar(255) NOT NULL,
    aggregateid   varchar(255) NOT NULL,
    type          varchar(255) NOT NULL,
    payload       bytea        NOT NULL,
    created_at    timestamptz  NOT NULL DEFAULT now(),
    published_at  timestamptz,
    attempts      integer      NOT NULL DEFAULT 0,
    retry_at      timestamptz,
    topic         text,
    message_key   bytea,
    headers       text,
    tombstone     boolean NOT NULL DEFAULT FALSE,
    refusals      integer NOT NULL DEFAULT 0,
    last_error    text,
    parked_at     timestamptz
);

-- Unpublished rows. The index stays small however many published rows are kept.
CREATE INDEX IF NOT EXISTS outbox_waiting ON outbox (position) WHERE published_at IS NULL;
CREATE INDEX IF NOT EXISTS outbox_published ON outbox (published_at) WHERE published_at IS NOT NULL;

-- A relay publishes only while it holds the lock on its row of this table.
CREATE TABLE IF NOT EXISTS outbox_relay (
    name varchar(32) PRIMARY KEY
);
INSERT INTO outbox_relay (name) VALUES ('relay') ON CONFLICT DO NOTHING;
