package main

import "context"

func lend(ctx context.Context, id, member string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, `INSERT INTO loans (id, member) VALUES ($1, $2)`, id, member); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	_, err = js.Publish("loans.opened", []byte(id))
	return err
}
