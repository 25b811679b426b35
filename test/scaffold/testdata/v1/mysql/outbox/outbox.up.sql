-- Events that are stored with the change they tell of, and published later by the
-- relay. id, aggregatetype, aggregateid, type and payload are the columns that
-- Debezium's outbox event router reads. Needs MySQL 8.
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
    KEY outbox_waiting (published_at, position),
    KEY outbox_refused (retry_at)
) ENGINE = InnoDB;

-- One row: whoever has locked it is the relay that publishes.
CREATE TABLE outbox_relay (
    name varchar(32) NOT NULL PRIMARY KEY
) ENGINE = InnoDB;
INSERT INTO outbox_relay (name) VALUES ('relay');
