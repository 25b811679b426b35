-- A repeated order fails at the commit.
CREATE TABLE orders (id text UNIQUE DEFERRABLE INITIALLY DEFERRED);
