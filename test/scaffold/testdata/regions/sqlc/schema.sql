CREATE TABLE shipments (id text);
