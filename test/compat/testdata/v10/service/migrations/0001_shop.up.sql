CREATE TABLE orders (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE accounts (id text PRIMARY KEY, balance bigint NOT NULL);
CREATE TABLE page_views (path text NOT NULL);
CREATE TABLE parcels (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE wallets (id text PRIMARY KEY, cents bigint NOT NULL);
CREATE TABLE limits (id text PRIMARY KEY, cents bigint NOT NULL, version bigint NOT NULL);
CREATE TABLE closures (id text NOT NULL);
CREATE UNIQUE INDEX closures_id ON closures (id);
