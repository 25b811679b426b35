CREATE TABLE orders (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE accounts (id text PRIMARY KEY, balance bigint NOT NULL);
CREATE TABLE page_views (path text NOT NULL);
CREATE TABLE parcels (id text PRIMARY KEY, status text NOT NULL);
