package lifecycles

import "context"

// Settled gives each table the later states.
//
//deliverylint:handler
func (s *Store) Settled(ctx context.Context, n Notice) {
	_, _ = s.db.ExecContext(ctx, `UPDATE bank_payments SET status = 'paid' WHERE id = $1 AND status = 'pending'`, n.ID)
	_, _ = s.db.ExecContext(ctx, `UPDATE bank_payouts SET status = 'paid' WHERE id = $1 AND status = 'pending'`, n.ID)
	_, _ = s.db.ExecContext(ctx, `UPDATE shop_orders SET status = 'paid' WHERE id = $1 AND status = 'pending'`, n.ID)
	_, _ = s.db.ExecContext(ctx, `UPDATE shop_orders SET status = 'shipped' WHERE id = $1 AND status = 'paid'`, n.ID)
	_, _ = s.db.ExecContext(ctx, `UPDATE plan_invoices SET status = 'paid' WHERE id = $1 AND status = 'pending'`, n.ID)
	_, _ = s.db.ExecContext(ctx, `UPDATE plan_invoices SET status = 'past_due' WHERE id = $1 AND status = 'pending'`, n.ID)
}

//deliverylint:handler
func (s *Store) Declined(ctx context.Context, n Notice) error {
	_, err := s.db.ExecContext(ctx, `UPDATE bank_payments SET status = 'failed' WHERE id = $1`, n.ID) // want unguarded
	return err
}

// Abandoned would release the seats although a condition had kept the row paid.
//
//deliverylint:handler
func (s *Store) Abandoned(ctx context.Context, n Notice) error {
	if _, err := s.db.ExecContext(ctx, `UPDATE bank_payments SET status = 'failed' WHERE id = $1`, n.ID); err != nil { // want unguarded
		return err
	}
	return s.release(ctx, n.ID)
}

// Returned is about a payout, which can fail after it is paid.
//
//deliverylint:handler
func (s *Store) Returned(ctx context.Context, n Notice) error {
	_, err := s.db.ExecContext(ctx, `UPDATE bank_payouts SET status = 'failed' WHERE id = $1`, n.ID) // want unguarded
	return err
}

// Bounced is about a row whose states alternate.
//
//deliverylint:handler
func (s *Store) Bounced(ctx context.Context, n Notice) error {
	_, err := s.db.ExecContext(ctx, `UPDATE plan_invoices SET status = 'failed' WHERE id = $1`, n.ID) // want unguarded
	return err
}

//deliverylint:handler
func (s *Store) PaymentFailed(ctx context.Context, n Notice) error {
	_, err := s.db.ExecContext(ctx, `UPDATE shop_orders SET status = 'failed' WHERE id = $1`, n.ID) // want unguarded
	return err
}

// OutOfStock may fail an order that is paid.
//
//deliverylint:handler
func (s *Store) OutOfStock(ctx context.Context, n Notice) error {
	_, err := s.db.ExecContext(ctx, `UPDATE shop_orders SET status = 'failed' WHERE id = $1`, n.ID) // want unguarded
	return err
}

type ShopOrder struct{ ID, Status string }

// PaymentReceived must book the money even if the order has been shipped meanwhile.
//
//deliverylint:handler
func (s *Store) PaymentReceived(ctx context.Context, n Notice) error {
	var o ShopOrder
	if err := s.db.QueryRowContext(ctx, `SELECT id, status FROM shop_orders WHERE id = $1`, n.ID).Scan(&o.ID, &o.Status); err != nil {
		return err
	}
	if _, err := s.db.ExecContext(ctx, `UPDATE shop_orders SET status = 'paid' WHERE id = $1`, o.ID); err != nil { // want unguarded
		return err
	}
	return s.book(ctx, o.ID)
}
