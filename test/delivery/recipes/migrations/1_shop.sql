CREATE TABLE IF NOT EXISTS products (id text PRIMARY KEY, stock int NOT NULL DEFAULT 0, cents int NOT NULL DEFAULT 0);
CREATE TABLE IF NOT EXISTS orders (id bigserial PRIMARY KEY, product text NOT NULL, state text NOT NULL DEFAULT 'placed');
CREATE TABLE IF NOT EXISTS reviews (id text PRIMARY KEY, author text NOT NULL, stars int NOT NULL CHECK (stars BETWEEN 1 AND 5));
CREATE TABLE IF NOT EXISTS failed_reviews (id text PRIMARY KEY);
