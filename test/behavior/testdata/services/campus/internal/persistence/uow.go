package persistence

import (
	"context"
	"database/sql"
)

type Repos struct {
	Applications Applications
	Students     Students
	Messages     Messages
}

type UnitOfWork struct{ db *sql.DB }

func New(db *sql.DB) *UnitOfWork { return &UnitOfWork{db: db} }

func (u *UnitOfWork) Do(ctx context.Context, fn func(Repos) error) error {
	tx, err := u.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := fn(Repos{Applications{tx}, Students{tx}, Messages{tx}}); err != nil {
		return err
	}
	return tx.Commit()
}

type Applications struct{ tx *sql.Tx }

func (a Applications) Accept(ctx context.Context, id string) error {
	return a.tx.QueryRowContext(ctx, `UPDATE applications SET decision = 'accepted' WHERE id = $1 AND decision = 'pending' RETURNING id`, id).Scan(&id)
}

type Students struct{ tx *sql.Tx }

func (s Students) AddCredits(ctx context.Context, id string, n int64) error {
	_, err := s.tx.ExecContext(ctx, `UPDATE students SET credits = credits + $2 WHERE id = $1`, id, n)
	return err
}

func (s Students) Award(ctx context.Context, id string, amount int64) error {
	_, err := s.tx.ExecContext(ctx, `INSERT INTO awards (student_id, amount) VALUES ($1, $2)`, id, amount)
	return err
}

func (s Students) SetMajor(ctx context.Context, id, major string) error {
	_, err := s.tx.ExecContext(ctx, `UPDATE students SET major = $2 WHERE id = $1`, id, major)
	return err
}

type Messages struct{ tx *sql.Tx }

func (m Messages) Has(ctx context.Context, id string) (bool, error) {
	var ok bool
	err := m.tx.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM message_log WHERE id = $1)`, id).Scan(&ok)
	return ok, err
}

func (m Messages) Add(ctx context.Context, id string) error {
	_, err := m.tx.ExecContext(ctx, `INSERT INTO message_log (id) VALUES ($1)`, id)
	return err
}
