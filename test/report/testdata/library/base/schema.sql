CREATE TABLE loans (id text PRIMARY KEY, member text NOT NULL);
CREATE TABLE outbox (id bigserial PRIMARY KEY, topic text NOT NULL, payload bytea NOT NULL, sent_at timestamptz);
CREATE TABLE members (id text PRIMARY KEY, owed bigint NOT NULL);
CREATE TABLE processed_messages (id text PRIMARY KEY);
CREATE TABLE copies (id text PRIMARY KEY, status text NOT NULL, version bigint NOT NULL);
