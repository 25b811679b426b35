package orders

import (
	"context"
	"encoding/json"

	"example.org/shop/internal/events"
)

type shipment struct {
	Order string `json:"order"`
	State string `json:"state"`
}

// OnShipmentChanged takes over what the carrier says, whatever was noted at the counter since.
//
//deliverylint:handler broker=kafka ack=offset on-error=redeliver
func (s *Service) OnShipmentChanged(ctx context.Context, e events.Event) error {
	var sh shipment
	if err := json.Unmarshal(e.Data, &sh); err != nil {
		return err
	}
	return s.orders.SetShipping(ctx, sh.Order, sh.State) // wrong: assignstate/unguarded
}

// OnShipmentTracked takes over only what is newer than what it has.
//
//deliverylint:handler broker=kafka ack=offset on-error=redeliver
func (s *Service) OnShipmentTracked(ctx context.Context, e events.Event) error {
	var sh shipment
	if err := json.Unmarshal(e.Data, &sh); err != nil {
		return err
	}
	return s.orders.Advance(ctx, sh.Order, sh.State, e.Version) // right: the WHERE clause compares versions
}
