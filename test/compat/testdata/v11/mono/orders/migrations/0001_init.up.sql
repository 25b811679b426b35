CREATE TABLE processed_messages (id text PRIMARY KEY);
CREATE TABLE products (id text PRIMARY KEY, sold bigint NOT NULL);
