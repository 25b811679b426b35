-- A safe fix needs the definition of the table. The test adds a constraint to inject a fault.
CREATE TABLE outbox (id serial, topic text, data bytea);
