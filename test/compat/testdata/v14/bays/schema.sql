CREATE TABLE handled_messages (id text PRIMARY KEY);
CREATE TABLE bays (id text PRIMARY KEY, pallets int NOT NULL);
