CREATE TABLE documents (body text PRIMARY KEY);
CREATE TABLE accounts (id text PRIMARY KEY, balance int DEFAULT 0);
INSERT INTO accounts (id) VALUES ('a'), ('b');
