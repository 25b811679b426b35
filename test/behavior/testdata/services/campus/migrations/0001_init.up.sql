CREATE TABLE applications (
    id text PRIMARY KEY,
    decision text NOT NULL
);

CREATE TABLE students (
    id text PRIMARY KEY,
    major text NOT NULL,
    credits bigint NOT NULL DEFAULT 0
);

CREATE TABLE awards (
    id bigserial PRIMARY KEY,
    student_id text NOT NULL,
    amount bigint NOT NULL DEFAULT 0
);

CREATE TABLE message_log (
    id text PRIMARY KEY,
    logged_at timestamptz NOT NULL DEFAULT now()
);
