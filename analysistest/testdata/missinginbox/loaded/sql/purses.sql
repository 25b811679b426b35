-- name: raise-purse
UPDATE purses SET coins = coins + $1 WHERE id = $2 RETURNING coins;

-- name: empty-purse
UPDATE purses SET coins = 0 WHERE id = $1;
