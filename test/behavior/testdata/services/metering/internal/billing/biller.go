package billing

import (
	"context"
	"errors"

	"example.com/metering/internal/dbgen"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

var ErrNotFound = errors.New("not found")

type Publisher interface {
	PublishJSON(ctx context.Context, topic string, event any) error
}

type Biller struct {
	pool *pgxpool.Pool
	q    *dbgen.Queries
	pub  Publisher
}

func NewBiller(pool *pgxpool.Pool, pub Publisher) *Biller {
	return &Biller{pool: pool, q: dbgen.New(pool), pub: pub}
}

func (b *Biller) Finalize(ctx context.Context, id string) error {
	tx, err := b.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	total, err := b.q.WithTx(tx).FinalizeInvoice(ctx, id)
	if errors.Is(err, pgx.ErrNoRows) {
		return ErrNotFound
	}
	if err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	return b.pub.PublishJSON(ctx, TopicInvoiceFinalized, map[string]any{"invoice_id": id, "total": total})
}

func (b *Biller) Meter(ctx context.Context, e UsageReported) error {
	return b.q.AddUsage(ctx, dbgen.AddUsageParams{TenantID: e.TenantID, Units: e.Units})
}

func (b *Biller) TopUp(ctx context.Context, e CreditPurchased) error {
	done, err := b.q.IsProcessed(ctx, e.EventID)
	if err != nil || done {
		return err
	}
	if err := b.q.AddCredit(ctx, dbgen.AddCreditParams{ID: e.TenantID, Credit: e.Cents}); err != nil {
		return err
	}
	return b.q.MarkProcessed(ctx, e.EventID)
}

func (b *Biller) SwitchPlan(ctx context.Context, e PlanChanged) error {
	return b.q.SetPlan(ctx, dbgen.SetPlanParams{ID: e.TenantID, Plan: e.Plan, PlanVersion: e.Version})
}
