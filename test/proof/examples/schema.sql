-- What the examples need besides the tables of the services.

ALTER TABLE bookings ADD COLUMN version bigint NOT NULL DEFAULT -1;

CREATE TABLE handled_messages (
    consumer   text,
    message_id text,
    PRIMARY KEY (consumer, message_id)
);

CREATE TABLE outgoing_events (
    id      bigserial PRIMARY KEY,
    payload bytea NOT NULL
);

-- These start empty, so that an upsert must create its row.
CREATE TABLE hauls (id text PRIMARY KEY, status text NOT NULL, version bigint NOT NULL);
CREATE TABLE shuttles (id text PRIMARY KEY, status text NOT NULL, version bigint NOT NULL);
CREATE TABLE dockets (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE thermostats (id text PRIMARY KEY, reading bigint NOT NULL, measured_at timestamptz NOT NULL);
