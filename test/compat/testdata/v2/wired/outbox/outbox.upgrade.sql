-- Upgrades a version 1 outbox table, which has no topic column. Apply it before
-- deploying the regenerated code. The old code works with the upgraded table.
-- A new table does not need it.
ALTER TABLE outbox
    ADD COLUMN topic         text,
    ADD COLUMN message_key   bytea,
    ADD COLUMN headers       text,
    ADD COLUMN tombstone     boolean NOT NULL DEFAULT FALSE,
    ADD COLUMN refusals      integer NOT NULL DEFAULT 0,
    ADD COLUMN last_error    text,
    ADD COLUMN parked_at     timestamptz;
