package main

import (
	"context"
	"database/sql"
	"errors"

	"example.com/payroll/internal/dbgen"
)

var ErrNotFound = errors.New("not found")

type Clerk struct {
	*dbgen.Queries
	db     *sql.DB
	broker *Broker
}

func NewClerk(db *sql.DB, b *Broker) *Clerk { return &Clerk{Queries: dbgen.New(db), db: db, broker: b} }

func (c *Clerk) execTx(ctx context.Context, fn func(*dbgen.Queries) error) error {
	tx, err := c.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := fn(dbgen.New(tx)); err != nil {
		return err
	}
	return tx.Commit()
}

func (c *Clerk) Approve(ctx context.Context, id string) error {
	return c.execTx(ctx, func(q *dbgen.Queries) error {
		gross, err := q.ApproveRun(ctx, id)
		if err == sql.ErrNoRows {
			return ErrNotFound
		}
		if err != nil {
			return err
		}
		return c.broker.Post(ctx, TopicRunApproved, map[string]any{"run_id": id, "gross": gross})
	})
}

func (c *Clerk) BookShift(ctx context.Context, e ShiftWorked) error {
	return c.execTx(ctx, func(q *dbgen.Queries) error {
		return q.CreatePayLine(ctx, dbgen.CreatePayLineParams{EmployeeID: e.EmployeeID, Minutes: e.Minutes})
	})
}

func (c *Clerk) BookLeave(ctx context.Context, e LeaveTaken) error {
	if _, err := c.GetEventKey(ctx, e.EventID); !errors.Is(err, sql.ErrNoRows) {
		return err
	}
	if err := c.DeductLeave(ctx, dbgen.DeductLeaveParams{ID: e.EmployeeID, LeaveDays: e.Days}); err != nil {
		return err
	}
	return c.CreateEventKey(ctx, e.EventID)
}

func (c *Clerk) Amend(ctx context.Context, e ContractAmended) error {
	return c.UpdateSalary(ctx, dbgen.UpdateSalaryParams{ID: e.EmployeeID, Salary: e.Salary})
}
