CREATE TABLE bookings (
    id text PRIMARY KEY,
    status text NOT NULL,
    folio_cents bigint NOT NULL DEFAULT 0
);

CREATE TABLE rooms (
    id text PRIMARY KEY,
    condition text NOT NULL
);

CREATE TABLE deposits (
    id bigserial PRIMARY KEY,
    booking_id text NOT NULL,
    cents bigint NOT NULL DEFAULT 0
);

CREATE TABLE handled_events (
    id text PRIMARY KEY,
    created_at timestamptz NOT NULL DEFAULT now()
);
