CREATE TABLE bins (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE crates (id text PRIMARY KEY, status text NOT NULL, version bigint NOT NULL DEFAULT 0);
CREATE TABLE drums (id text PRIMARY KEY, status text NOT NULL, version bigint);
CREATE TABLE pallets (id text PRIMARY KEY, status text NOT NULL, version bigint NOT NULL DEFAULT 0);
CREATE TABLE sacks (id text PRIMARY KEY, status text NOT NULL, version bigint NOT NULL DEFAULT 0);
CREATE TABLE vans (id text PRIMARY KEY, status text NOT NULL, seen_at timestamptz);
