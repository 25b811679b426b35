CREATE TABLE credited (id text PRIMARY KEY);
