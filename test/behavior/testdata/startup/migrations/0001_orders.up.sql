CREATE TABLE orders (id text UNIQUE);
