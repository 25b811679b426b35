-- name: Claim :execrows
INSERT INTO processed_claims (event_id) VALUES ($1) ON CONFLICT DO NOTHING;

-- name: Rename :exec
UPDATE profiles SET name = @name, occurred_at = sqlc.arg(occurred_at) WHERE id = @id;

-- name: Credit :exec
UPDATE accounts SET balance = balance + @amount WHERE id = @id;
