CREATE TABLE processed_messages (message_id text PRIMARY KEY);

CREATE TABLE orders (id text PRIMARY KEY, complete boolean NOT NULL DEFAULT false, cents bigint NOT NULL DEFAULT 0, version bigint NOT NULL DEFAULT 0);
CREATE TABLE order_parts (order_id text NOT NULL REFERENCES orders, sku text NOT NULL, quantity bigint NOT NULL DEFAULT 0);
CREATE TABLE order_items (id text PRIMARY KEY, order_id text NOT NULL, picked int NOT NULL DEFAULT 0, quantity int NOT NULL DEFAULT 1);
CREATE TABLE order_records (id bigserial PRIMARY KEY, order_id text NOT NULL);
CREATE VIEW open_items AS SELECT order_id FROM order_items WHERE picked < quantity;

CREATE TABLE payments (id text PRIMARY KEY, paid boolean NOT NULL DEFAULT false, cents bigint NOT NULL DEFAULT 0, version bigint NOT NULL DEFAULT 0);
CREATE TABLE payment_records (id bigserial PRIMARY KEY, payment_id text NOT NULL);
CREATE TABLE payment_history (payment_id text NOT NULL);
CREATE TABLE payment (id text NOT NULL);
CREATE TABLE people (id bigserial PRIMARY KEY, payment_id text NOT NULL);
