package main

import "context"

type Fine struct {
	EventID, Member string
	Cents           int64
}

func charge(ctx context.Context, e Fine) error {
	var seen bool
	if err := db.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM processed_messages WHERE id = $1)`, e.EventID).Scan(&seen); err != nil {
		return err
	}
	if seen {
		return nil
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, `UPDATE members SET owed = owed + $2 WHERE id = $1`, e.Member, e.Cents); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, `INSERT INTO processed_messages (id) VALUES ($1) ON CONFLICT DO NOTHING`, e.EventID); err != nil {
		return err
	}
	return tx.Commit()
}
