// Package layers leaves its statements to a store in another package, which holds the pool.
package layers

import (
	"context"
	"fmt"
	"log"

	"example.com/services/event"
	"example.com/services/layers/ledger"
)

type Service struct{ Store *ledger.Store }

//deliverylint:handler ack=return on-error=redeliver message=1
func (s Service) Handle(ctx context.Context, e event.Envelope) error {
	seen, err := s.Store.Has(ctx, e.EventID)
	if err != nil || seen {
		return err
	}
	switch {
	case e.Amount > 0:
		if err := s.Store.Credit(ctx, e.ID, e.Amount); err != nil {
			return fmt.Errorf("credit: %w", err)
		}
	case e.Amount < 0:
		return fmt.Errorf("negative amount in %s", e.EventID)
	default:
		log.Print("nothing to credit")
	}
	return s.Store.Record(ctx, e.EventID)
}
