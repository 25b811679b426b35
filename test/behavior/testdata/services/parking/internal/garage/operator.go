package garage

import (
	"context"
	"errors"

	"example.com/parking/internal/storage"
	"github.com/jackc/pgx/v5/pgxpool"
)

var ErrNotFound = errors.New("not found")

type Publisher interface {
	Notify(ctx context.Context, topic string, event any) error
}

type Operator struct {
	store *storage.Store
	bus   Publisher
}

func NewOperator(pool *pgxpool.Pool, bus Publisher) *Operator {
	return &Operator{store: storage.New(pool), bus: bus}
}

func (o *Operator) Issue(ctx context.Context, id string) error {
	return o.store.Atomic(ctx, func(ctx context.Context) error {
		ok, err := o.store.IssuePermit(ctx, id)
		if err != nil {
			return err
		}
		if !ok {
			return ErrNotFound
		}
		return o.bus.Notify(ctx, TopicPermitIssued, map[string]string{"permit_id": id})
	})
}

func (o *Operator) Admit(ctx context.Context, e CarEntered) error {
	return o.store.Atomic(ctx, func(ctx context.Context) error { return o.store.Occupy(ctx, e.LotID) })
}

func (o *Operator) Collect(ctx context.Context, e MeterPaid) error {
	done, err := o.store.Consumed(ctx, e.EventID)
	if err != nil || done {
		return err
	}
	if err := o.store.Atomic(ctx, func(ctx context.Context) error { return o.store.AddTakings(ctx, e.LotID, e.Cents) }); err != nil {
		return err
	}
	return o.store.MarkConsumed(ctx, e.EventID)
}

func (o *Operator) TrackGate(ctx context.Context, e GateReported) error {
	return o.store.SetGate(ctx, e.GateID, e.Mode, e.ReportedAt)
}
