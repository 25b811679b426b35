CREATE TABLE parcels (id text PRIMARY KEY);

CREATE TABLE outbox (
	id      bigserial PRIMARY KEY,
	payload text NOT NULL,
	sent_at timestamptz
);
