-- Messages that are stored with the change they describe and published later by
-- the relay. Debezium's outbox event router reads id, aggregatetype, aggregateid
-- and payload. Requires MySQL 8.
CREATE TABLE outbox (
    position      bigint       NOT NULL AUTO_INCREMENT PRIMARY KEY,
    id            char(36)     CHARACTER SET ascii NOT NULL UNIQUE,
    aggregatetype varchar(255) NOT NULL,
    aggregateid   varchar(255) NOT NULL,
    type          varchar(255) NOT NULL,
    payload       longblob     NOT NULL,
    created_at    datetime(6)  NOT NULL DEFAULT (UTC_TIMESTAMP(6)),
    published_at  datetime(6),
    attempts      integer      NOT NULL DEFAULT 0,
    retry_at      datetime(6),
    topic         longtext     CHARACTER SET utf8mb4,
    message_key   longblob,
    headers       longtext     CHARACTER SET utf8mb4,
    tombstone     boolean NOT NULL DEFAULT FALSE,
    refusals      integer NOT NULL DEFAULT 0,
    last_error    longtext     CHARACTER SET utf8mb4,
    parked_at     datetime(6),
    KEY outbox_waiting (published_at, position),
    KEY outbox_refused (retry_at)
) ENGINE = InnoDB;

-- The relay that locks the only row of this table is the one that publishes.
CREATE TABLE outbox_relay (
    name varchar(32) NOT NULL PRIMARY KEY
) ENGINE = InnoDB;
INSERT INTO outbox_relay (name) VALUES ('relay');
