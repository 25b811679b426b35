CREATE TABLE appointments (
    id text PRIMARY KEY,
    status text NOT NULL
);

CREATE TABLE patients (
    id text PRIMARY KEY,
    sessions_left bigint NOT NULL DEFAULT 0
);

CREATE TABLE charges (
    id bigserial PRIMARY KEY,
    patient_id text NOT NULL,
    cents bigint NOT NULL DEFAULT 0
);

CREATE TABLE coverage (
    patient_id text PRIMARY KEY,
    insurer text NOT NULL
);

CREATE TABLE seen_events (
    id text PRIMARY KEY,
    seen_at timestamptz NOT NULL DEFAULT now()
);
