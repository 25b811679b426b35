CREATE TABLE accounts (id text PRIMARY KEY, balance int DEFAULT 0, points int DEFAULT 0);
CREATE TABLE tickets (id serial PRIMARY KEY, event_id text, account text);
CREATE TABLE openings (event_id text PRIMARY KEY, account text REFERENCES accounts (id));
CREATE TABLE deposits (event_id text PRIMARY KEY, account text);
CREATE TABLE processed_loosely (event_id text);
CREATE TABLE processed_quietly (event_id varchar(20) PRIMARY KEY); -- too narrow for other handlers
CREATE TABLE processed_events (event_id varchar(36) PRIMARY KEY);
CREATE TABLE purchases (id text PRIMARY KEY, status text NOT NULL);
INSERT INTO accounts (id) VALUES ('a'), ('b');
INSERT INTO purchases VALUES ('a', 'pending'), ('b', 'pending');
