package main

import "context"

type Move struct {
	Copy, Status string
	Version      int64
}

func move(ctx context.Context, e Move) error {
	_, err := db.ExecContext(ctx, `UPDATE copies SET status = $2, version = $3 WHERE id = $1`, e.Copy, e.Status, e.Version)
	return err
}
