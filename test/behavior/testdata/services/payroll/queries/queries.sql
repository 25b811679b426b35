-- name: ApproveRun :one
UPDATE pay_runs SET stage = 'approved' WHERE id = $1 AND stage = 'review' RETURNING gross;

-- name: CreatePayLine :exec
INSERT INTO pay_lines (employee_id, minutes) VALUES ($1, $2);

-- name: GetEventKey :one
SELECT key FROM event_keys WHERE key = $1 LIMIT 1;

-- name: DeductLeave :exec
UPDATE employees SET leave_days = leave_days - $2 WHERE id = $1;

-- name: CreateEventKey :exec
INSERT INTO event_keys (key) VALUES ($1);

-- name: UpdateSalary :exec
UPDATE employees SET salary = $2, updated_at = now() WHERE id = $1;

