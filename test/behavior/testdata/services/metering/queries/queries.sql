-- name: FinalizeInvoice :one
UPDATE invoices SET status = 'final' WHERE id = $1 AND status = 'draft' RETURNING total;

-- name: AddUsage :exec
INSERT INTO usage_totals (tenant_id, units) VALUES ($1, $2) ON CONFLICT (tenant_id) DO UPDATE SET units = usage_totals.units + EXCLUDED.units;

-- name: IsProcessed :one
SELECT EXISTS (SELECT 1 FROM processed_messages WHERE id = $1);

-- name: AddCredit :exec
UPDATE tenants SET credit = credit + $2 WHERE id = $1;

-- name: MarkProcessed :exec
INSERT INTO processed_messages (id) VALUES ($1);

-- name: SetPlan :exec
UPDATE tenants SET plan = $2, plan_version = $3 WHERE id = $1;

