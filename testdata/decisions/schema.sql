CREATE TABLE files (id text PRIMARY KEY, name text);
CREATE TABLE orders (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE pins (id text PRIMARY KEY, place text);
CREATE TABLE boards (id text PRIMARY KEY, title text);
CREATE TABLE wallets (id text PRIMARY KEY, balance bigint NOT NULL);
CREATE TABLE visits (id serial PRIMARY KEY, page text);
CREATE TABLE members (id serial PRIMARY KEY, name text);
CREATE TABLE devices (id text PRIMARY KEY, status text NOT NULL, version bigint);
