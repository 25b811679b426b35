// Each publisher is built once, but it or a copy of it gets another destination.
package main

import (
	"context"
	"database/sql"

	"github.com/redis/go-redis/v9"
)

var rdb = redis.NewClient(&redis.Options{})

type Options struct{ Queue string }

type Cloned struct{ opts Options }

func (b *Cloned) With(change func(*Options)) *Cloned {
	clone := *b
	change(&clone.opts)
	return &clone
}

type ByValue struct{ queues []string }

func (b ByValue) With(queues ...string) *ByValue {
	b.queues = queues
	return &b
}

type Inline struct{ client *redis.Client }

type Configured struct{ opts Options }

func (b *Configured) Set(opts Options) { b.opts = opts }

func (b *Cloned) Publish(ctx context.Context, body []byte) error {
	return rdb.RPush(ctx, b.opts.Queue, body).Err()
}

func (b *ByValue) Publish(ctx context.Context, body []byte) error {
	return rdb.RPush(ctx, b.queues[0], body).Err()
}

func (b *Inline) Publish(ctx context.Context, body []byte) error {
	return b.client.RPush(ctx, "queue", body).Err()
}

func (b *Configured) Publish(ctx context.Context, body []byte) error {
	return rdb.RPush(ctx, b.opts.Queue, body).Err()
}

func book(ctx context.Context, db *sql.DB, a *Cloned, b *ByValue, c *Inline, d *Configured) {
	db.Exec("UPDATE orders SET booked = true")
	a.Publish(ctx, nil)
	b.Publish(ctx, nil)
	c.Publish(ctx, nil)
	d.Publish(ctx, nil)
}

func main() {
	db, _ := sql.Open("pgx", "")
	a, b, c, d := &Cloned{}, &ByValue{[]string{"rooms"}}, &Inline{rdb}, &Configured{}
	book(context.Background(), db, a, b, c, d)
	other := *c
	other.client = redis.NewClient(&redis.Options{DB: 4})
	d.Set(Options{"cars"})
	book(context.Background(), db, a.With(func(o *Options) { *o = Options{"cars"} }), b.With("cars"), &other, d)
}
