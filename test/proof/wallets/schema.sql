CREATE TABLE wallets (id text PRIMARY KEY, cents bigint NOT NULL, daily_limit bigint NOT NULL DEFAULT 0, version bigint NOT NULL DEFAULT 0, closed boolean NOT NULL DEFAULT false);
CREATE TABLE cards (id text PRIMARY KEY, wallet text NOT NULL);
CREATE TABLE outbox (id bigserial PRIMARY KEY, topic text NOT NULL, payload text NOT NULL);
