-- Keep a row for as long as its message can come again. On MySQL, use varbinary and INSERT IGNORE.
CREATE TABLE processed_messages (
	consumer   varchar(128) NOT NULL,
	message_id varchar(255) NOT NULL,
	created_at timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP,
	PRIMARY KEY (consumer, message_id)
);
