package loyalty

import (
	"context"
	"database/sql"
	"errors"

	"example.com/airmiles/internal/txn"
)

var ErrNotFound = errors.New("not found")

type Publisher interface {
	Raise(ctx context.Context, topic string, event any) error
}

type Program struct {
	db     *txn.DB
	events Publisher
}

func NewProgram(db *sql.DB, p Publisher) *Program { return &Program{db: &txn.DB{Pool: db}, events: p} }

func (p *Program) Redeem(ctx context.Context, id string) error {
	err := p.db.Run(ctx, func(ctx context.Context) error {
		res, err := p.db.From(ctx).ExecContext(ctx, `UPDATE vouchers SET status = 'redeemed' WHERE id = $1 AND status = 'active'`, id)
		if err != nil {
			return err
		}
		if n, _ := res.RowsAffected(); n != 1 {
			return ErrNotFound
		}
		return nil
	})
	if err != nil {
		return err
	}
	return p.events.Raise(ctx, TopicVoucherRedeemed, map[string]string{"voucher_id": id})
}

func (p *Program) Accrue(ctx context.Context, e SegmentFlown) error {
	return p.db.Run(ctx, func(txCtx context.Context) error {
		_, err := p.db.From(txCtx).ExecContext(txCtx, `UPDATE members SET miles = miles + $1 WHERE id = $2`, max(e.Distance, 500), e.MemberID)
		return err
	})
}

func (p *Program) once(ctx context.Context, consumer, id string, work func(context.Context) error) error {
	var n int
	if err := p.db.From(ctx).QueryRowContext(ctx, `SELECT COUNT(*) FROM receipts WHERE consumer = $1 AND event_id = $2`, consumer, id).Scan(&n); err != nil {
		return err
	}
	if n != 0 {
		return nil
	}
	if err := p.db.Run(ctx, work); err != nil {
		return err
	}
	_, err := p.db.From(ctx).ExecContext(ctx, `INSERT INTO receipts (consumer, event_id) VALUES ($1, $2)`, consumer, id)
	return err
}

func (p *Program) Compensate(ctx context.Context, e FlightDelayed) error {
	return p.once(ctx, "compensation", e.EventID, func(ctx context.Context) error {
		_, err := p.db.From(ctx).ExecContext(ctx, `UPDATE members SET lounge_passes = lounge_passes + 1 WHERE id = $1`, e.MemberID)
		return err
	})
}

func (p *Program) MoveTier(ctx context.Context, e TierAssessed) error {
	_, err := p.db.From(ctx).ExecContext(ctx, `UPDATE members SET tier = $1 WHERE id = $2`, e.Tier, e.MemberID)
	return err
}
