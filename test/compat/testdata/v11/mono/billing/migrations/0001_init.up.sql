CREATE TABLE processed_messages (id text PRIMARY KEY);
CREATE TABLE accounts (id text PRIMARY KEY, cents bigint NOT NULL);
