-- What the examples need besides the tables of the services.

ALTER TABLE bookings ADD COLUMN version bigint NOT NULL DEFAULT -1;

CREATE TABLE outgoing_events (
    id      bigserial PRIMARY KEY,
    payload bytea NOT NULL
);
