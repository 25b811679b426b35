CREATE TABLE orders (id text UNIQUE);
CREATE TABLE accounts (id text PRIMARY KEY, balance int DEFAULT 0);
INSERT INTO accounts (id) VALUES ('a');
