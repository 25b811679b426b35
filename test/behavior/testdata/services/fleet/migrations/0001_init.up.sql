CREATE TABLE vehicles (
    id text PRIMARY KEY,
    status text NOT NULL,
    driver text NOT NULL,
    odometer bigint NOT NULL DEFAULT 0,
    fuel_spend bigint NOT NULL DEFAULT 0
);

CREATE TABLE applied_events (
    event_id text PRIMARY KEY
);
