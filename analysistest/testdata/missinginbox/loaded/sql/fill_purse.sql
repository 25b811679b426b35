UPDATE purses SET coins = coins + $1 WHERE id = $2
