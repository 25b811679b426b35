-- Messages that a consumer has applied. The primary key is what keeps the second
-- delivery out, also when both come at once. IDs that differ in case are different.
CREATE TABLE inbox (
    consumer     varchar(128) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
    message_id   varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
    processed_at datetime(6)  NOT NULL DEFAULT (UTC_TIMESTAMP(6)),
    PRIMARY KEY (consumer, message_id),
    KEY inbox_processed (processed_at)
) ENGINE = InnoDB;
