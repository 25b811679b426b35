-- Writing the value 'poison' always fails, and writing 'flaky' or 'busy' fails once. Only
-- the error for 'busy' says that it is temporary.
CREATE SEQUENCE poison;
CREATE SEQUENCE flaky;
CREATE SEQUENCE busy;
CREATE FUNCTION is_idle() RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    IF nextval('busy') = 1 THEN RAISE serialization_failure; END IF;
    RETURN true;
END $$;
CREATE FUNCTION accepts(value text) RETURNS boolean LANGUAGE sql AS $$
    SELECT CASE value WHEN 'poison' THEN nextval('poison') < 0 WHEN 'flaky' THEN nextval('flaky') > 1 WHEN 'busy' THEN is_idle() ELSE true END
$$;

CREATE TABLE documents (body text PRIMARY KEY CHECK (accepts(body)));
CREATE TABLE processed_events (event_id text PRIMARY KEY CHECK (accepts(event_id)));
INSERT INTO processed_events VALUES ('earlier');
CREATE TABLE processed_messages (event_id text PRIMARY KEY);
CREATE TABLE authors (name text PRIMARY KEY);
INSERT INTO authors VALUES ('a'), ('busy');

CREATE TABLE accounts (id text PRIMARY KEY, balance int DEFAULT 0, points int DEFAULT 0);
INSERT INTO accounts (id) VALUES ('a'), ('b'), ('flaky'), ('poison');
ALTER TABLE accounts ADD CHECK (accepts(id)) NOT VALID;

-- The services see this table under their own names, which have separate settings.
CREATE TABLE entities (
    id               text PRIMARY KEY,
    status           text,
    firmware_version int DEFAULT 7,
    occurred_at      timestamptz,
    event_time       timestamptz, -- a fix adds it to devices, which is a view here
    upserted_at      timestamptz, -- the version of this table, which no view's writer sets
    last_paid_at     timestamptz,
    updated_at       timestamptz
);
INSERT INTO entities (id) VALUES ('a');
CREATE VIEW bank_payments AS SELECT * FROM entities;
CREATE VIEW bookings AS SELECT * FROM entities;
CREATE VIEW chats AS SELECT * FROM entities;
CREATE VIEW debit_payments AS SELECT * FROM entities;
CREATE VIEW devices AS SELECT * FROM entities;
CREATE VIEW members AS SELECT * FROM entities;
CREATE VIEW orders AS SELECT * FROM entities;
CREATE VIEW parcels AS SELECT * FROM entities;
CREATE VIEW rides AS SELECT * FROM entities;
CREATE VIEW shipments AS SELECT * FROM entities;
CREATE VIEW tours AS SELECT * FROM entities;
CREATE VIEW trips AS SELECT * FROM entities;

CREATE TABLE stamped_parcels (id text PRIMARY KEY, status text, occurred_at timestamptz);
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.occurred_at = now(); RETURN NEW; END $$;
CREATE TRIGGER stamp BEFORE UPDATE ON stamped_parcels FOR EACH ROW EXECUTE FUNCTION stamp();
CREATE TABLE labelled_parcels (id text, status text, occurred_at timestamptz);
CREATE TABLE parcel_labels (id text, status text);
CREATE TABLE bare_parcels (id text, status text);
CREATE TABLE sales (id text, status text, amount int);
INSERT INTO stamped_parcels VALUES ('a');
INSERT INTO labelled_parcels VALUES ('a');
INSERT INTO parcel_labels VALUES ('a');
INSERT INTO bare_parcels VALUES ('a');
INSERT INTO sales VALUES ('a');

CREATE TYPE ticket_status AS ENUM ('open', 'paid', 'used');
CREATE TABLE tickets (id text PRIMARY KEY, status ticket_status);
INSERT INTO tickets VALUES ('a', 'open');

CREATE TABLE card_payments (id text PRIMARY KEY, status text);
INSERT INTO card_payments VALUES ('a', 'pending');
CREATE VIEW cash_payments AS SELECT * FROM card_payments;
CREATE VIEW wallet_payments AS SELECT * FROM card_payments;
CREATE TABLE seat_holds (id text PRIMARY KEY);
INSERT INTO seat_holds VALUES ('a');

CREATE TABLE invoices (id text PRIMARY KEY, status text DEFAULT 'open');
INSERT INTO invoices (id) VALUES ('a'), ('b'), ('flaky');
CREATE TABLE receipts (id text PRIMARY KEY, account text, amount int);
