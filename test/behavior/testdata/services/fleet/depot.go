package main

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5/pgxpool"
)

var ErrNotFound = errors.New("not found")

type Depot struct {
	pool    *pgxpool.Pool
	journal journal
	broker  *Broker
}

func NewDepot(pool *pgxpool.Pool, b *Broker) *Depot { return &Depot{pool, journal{pool}, b} }

func (d *Depot) Retire(ctx context.Context, id string) error {
	w, err := begin(ctx, d.pool)
	if err != nil {
		return err
	}
	defer w.Close(ctx)
	v, err := w.Vehicles().Get(ctx, id)
	if err != nil {
		return err
	}
	if v.Status == "retired" {
		return nil
	}
	v.Status = "retired"
	if err := w.Vehicles().Save(ctx, v); err != nil {
		return err
	}
	if err := w.Complete(ctx); err != nil {
		return err
	}
	return d.broker.Broadcast(ctx, TopicVehicleRetired, v)
}

func (d *Depot) LogTrip(ctx context.Context, e TripEnded) error {
	w, err := begin(ctx, d.pool)
	if err != nil {
		return err
	}
	defer w.Close(ctx)
	v, err := w.Vehicles().Get(ctx, e.VehicleID)
	if err != nil {
		return err
	}
	v.Odometer += e.Km
	if err := w.Vehicles().Save(ctx, v); err != nil {
		return err
	}
	return w.Complete(ctx)
}

func (d *Depot) BookFuel(ctx context.Context, e TankFilled) error {
	if ok, err := d.journal.contains(ctx, e.EventID); ok || err != nil {
		return err
	}
	w, err := begin(ctx, d.pool)
	if err != nil {
		return err
	}
	defer w.Close(ctx)
	v, err := w.Vehicles().Get(ctx, e.VehicleID)
	if err != nil {
		return err
	}
	v.FuelSpend += e.Cents
	if err := w.Vehicles().Save(ctx, v); err != nil {
		return err
	}
	if err := w.Complete(ctx); err != nil {
		return err
	}
	return d.journal.add(ctx, e.EventID)
}

func (d *Depot) HandOver(ctx context.Context, e DriverAssigned) error {
	w, err := begin(ctx, d.pool)
	if err != nil {
		return err
	}
	defer w.Close(ctx)
	v, err := w.Vehicles().Get(ctx, e.VehicleID)
	if err != nil {
		return err
	}
	v.Driver = e.Driver
	if err := w.Vehicles().Save(ctx, v); err != nil {
		return err
	}
	return w.Complete(ctx)
}
