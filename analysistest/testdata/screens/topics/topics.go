// Package topics displays some subjects and stores others.
package topics

import (
	"context"
	"database/sql"

	"github.com/nats-io/nats.go"
	"github.com/redis/go-redis/v9"
)

func Subscribe(nc *nats.Conn, db *sql.DB, screen chan<- []byte) {
	nc.Subscribe("room.*", func(m *nats.Msg) { screen <- m.Data })
	nc.Subscribe("room.booked", func(m *nats.Msg) { db.Exec("INSERT INTO bookings (body) VALUES ($1)", m.Data) })
}

func Watch(ctx context.Context, rdb *redis.Client, id string, screen chan<- string) {
	for m := range rdb.Subscribe(ctx, "chat:"+id).Channel() {
		screen <- m.Payload
	}
}
