// Package progress notes in a row how far the work of a job is.
package progress

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/riverqueue/river"
)

type ReportArgs struct{ Report, Period string }

func (ReportArgs) Kind() string { return "report" }

// Reports makes what was asked for.
type Reports struct {
	river.WorkerDefaults[ReportArgs]
	db    *sql.DB
	build func(ctx context.Context, period string) (file string, err error)
}

func (r *Reports) note(ctx context.Context, id, status string) error {
	_, err := r.db.ExecContext(ctx, "UPDATE reports SET status = $2 WHERE id = $1", id, status)
	return err
}

// Work: no other message is about the report, and what it is like is known here alone.
func (r *Reports) Work(ctx context.Context, job *river.Job[ReportArgs]) error {
	if err := r.note(ctx, job.Args.Report, "running"); err != nil {
		return err
	}
	file, err := r.build(ctx, job.Args.Period)
	if err != nil {
		r.note(ctx, job.Args.Report, "failed")
		return fmt.Errorf("report %s: %w", job.Args.Report, err)
	}
	_, err = r.db.ExecContext(ctx, "UPDATE reports SET status = 'completed', file = $2, period = $3 WHERE id = $1", job.Args.Report, file, job.Args.Period)
	return err
}

// Exports keeps a row for each job, which no other job writes.
type Exports struct {
	river.WorkerDefaults[ReportArgs]
	db *sql.DB
}

func (x *Exports) Work(ctx context.Context, job *river.Job[ReportArgs]) error {
	_, err := x.db.ExecContext(ctx, "UPDATE exports SET period = $2 WHERE id = $1", job.ID, job.Args.Period)
	return err
}

// Claims are decided by people elsewhere, and paid here.
type Claims struct {
	rows *ClaimRows
	pay  func(ctx context.Context, claim string) error
}

type ClaimRows struct{ db *sql.DB }

type ClaimEvent struct{ Kind, Claim, Answer, ID string }

func (r *ClaimRows) set(ctx context.Context, id, status string) error {
	_, err := r.db.ExecContext(ctx, "UPDATE claims SET status = $2 WHERE id = $1", id, status)
	return err
}

func (c *Claims) Run(ctx context.Context, deliveries <-chan amqp.Delivery) {
	for d := range deliveries {
		var e ClaimEvent
		if err := json.Unmarshal(d.Body, &e); err != nil {
			d.Reject(false)
			continue
		}
		if err := c.handle(ctx, e); err != nil {
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
}

func (c *Claims) handle(ctx context.Context, e ClaimEvent) error {
	switch e.Kind {
	case "approved":
		return c.wrongApproved(ctx, e)
	case "withdrawn":
		return c.wrongWithdrawn(ctx, e)
	case "due":
		return c.rightDue(ctx, e)
	case "answered":
		return c.rightAnswered(ctx, e)
	case "moved":
		return c.wrongMissing(ctx, e)
	}
	return nil
}

// wrongApproved and wrongWithdrawn: the message says which of them it is, and one may come
// after the other.
func (c *Claims) wrongApproved(ctx context.Context, e ClaimEvent) error {
	return c.rows.set(ctx, e.Claim, "approved") // want unguarded "claims.status to approved"
}

func (c *Claims) wrongWithdrawn(ctx context.Context, e ClaimEvent) error {
	return c.rows.set(ctx, e.Claim, "withdrawn") // want unguarded "claims.status to withdrawn"
}

// rightDue notes that its own try has failed.
func (c *Claims) rightDue(ctx context.Context, e ClaimEvent) error {
	if err := c.pay(ctx, e.Claim); err != nil {
		return c.rows.set(ctx, e.Claim, "payment_failed")
	}
	return nil
}

// rightAnswered: one question has one answer.
func (c *Claims) rightAnswered(ctx context.Context, e ClaimEvent) error {
	_, err := c.rows.db.ExecContext(ctx, "UPDATE questions SET status = $2 WHERE event_id = $1", e.ID, e.Answer)
	return err
}

func (r *ClaimRows) find(ctx context.Context, id string) (claim string, err error) {
	err = r.db.QueryRowContext(ctx, "SELECT id FROM archived_claims WHERE id = $1", id).Scan(&claim)
	return claim, err
}

// wrongMissing: that something was not found is no failure of its own.
func (c *Claims) wrongMissing(ctx context.Context, e ClaimEvent) error {
	if _, err := c.rows.find(ctx, e.Claim); err != nil {
		return c.rows.set(ctx, e.Claim, "moved") // want unguarded "claims.status to moved"
	}
	return nil
}
