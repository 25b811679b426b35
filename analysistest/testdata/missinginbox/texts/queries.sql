-- name: add-points
UPDATE members SET points = points + 1 WHERE id = $1;

-- name: reset-points
UPDATE members SET points = 0 WHERE id = $1;
