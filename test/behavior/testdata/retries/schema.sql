-- Using the value 'poison' always fails, and using 'flaky' fails once.
CREATE SEQUENCE poison;
CREATE SEQUENCE flaky;
CREATE FUNCTION accepts(value text) RETURNS boolean STRICT LANGUAGE plpgsql AS $$
BEGIN
    IF value = 'poison' AND nextval('poison') > 0 THEN RAISE 'over the limit'; END IF;
    IF value = 'flaky' AND nextval('flaky') = 1 THEN RAISE serialization_failure; END IF;
    RETURN true;
END $$;

CREATE TABLE documents (body text PRIMARY KEY);
CREATE TABLE authors (name text PRIMARY KEY);
INSERT INTO authors VALUES ('a'), ('flaky');
CREATE TABLE orders (id text PRIMARY KEY, note text CHECK (accepts(note)), cents int DEFAULT 0);
INSERT INTO orders (id) VALUES ('a');
