CREATE TABLE crates (id text PRIMARY KEY, label text NOT NULL);
