CREATE TABLE pay_runs (
    id text PRIMARY KEY,
    stage text NOT NULL,
    gross bigint NOT NULL DEFAULT 0
);

CREATE TABLE employees (
    id text PRIMARY KEY,
    salary bigint NOT NULL DEFAULT 0,
    leave_days bigint NOT NULL DEFAULT 0,
    updated_at timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE pay_lines (
    id bigserial PRIMARY KEY,
    employee_id text NOT NULL,
    minutes bigint NOT NULL DEFAULT 0
);

CREATE TABLE event_keys (
    key text PRIMARY KEY
);
