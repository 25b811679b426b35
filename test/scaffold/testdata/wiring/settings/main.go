// Each publisher gets another destination between two messages, without an assignment to a string.
package main

import (
	"context"
	"database/sql"

	"github.com/redis/go-redis/v9"
)

var rdb = redis.NewClient(&redis.Options{})

type Options struct{ Queue string }

func load(o *Options, queue string) { *o = Options{queue} }

type Pointer struct{ opts *Options }

func (b *Pointer) Set(queue string) { b.opts = &Options{queue} }

func (b *Pointer) Publish(ctx context.Context, body []byte) error {
	return rdb.RPush(ctx, b.opts.Queue, body).Err()
}

type Pointee struct{ opts *Options }

func (b *Pointee) Set(queue string) { *b.opts = Options{queue} }

func (b *Pointee) Publish(ctx context.Context, body []byte) error {
	return rdb.RPush(ctx, b.opts.Queue, body).Err()
}

type List struct{ queues []string }

func (b *List) Set(queue string) { b.queues = []string{queue} }

func (b *List) Publish(ctx context.Context, body []byte) error {
	return rdb.RPush(ctx, b.queues[0], body).Err()
}

type Table struct{ queues map[int]string }

func (b *Table) Set(queue string) { b.queues[0] = queue }

func (b *Table) Publish(ctx context.Context, body []byte) error {
	return rdb.RPush(ctx, b.queues[0], body).Err()
}

type Function struct{ queue func() string }

func (b *Function) Set(queue string) { b.queue = func() string { return queue } }

func (b *Function) Publish(ctx context.Context, body []byte) error {
	return rdb.RPush(ctx, b.queue(), body).Err()
}

type Address struct{ opts Options }

func (b *Address) Set(queue string) { load(&b.opts, queue) }

func (b *Address) Publish(ctx context.Context, body []byte) error {
	return rdb.RPush(ctx, b.opts.Queue, body).Err()
}

func book(ctx context.Context, db *sql.DB, a *Pointer, b *Pointee, c *List, d *Table, e *Function, f *Address) {
	db.Exec("UPDATE orders SET booked = true")
	a.Publish(ctx, nil)
	b.Publish(ctx, nil)
	c.Publish(ctx, nil)
	d.Publish(ctx, nil)
	e.Publish(ctx, nil)
	f.Publish(ctx, nil)
}

func main() {
	db, _ := sql.Open("pgx", "")
	a := &Pointer{&Options{}}
	b := &Pointee{&Options{}}
	c := &List{[]string{""}}
	d := &Table{map[int]string{}}
	e := &Function{}
	f := &Address{}
	for _, queue := range []string{"rooms", "cars"} {
		a.Set(queue)
		b.Set(queue)
		c.Set(queue)
		d.Set(queue)
		e.Set(queue)
		f.Set(queue)
		book(context.Background(), db, a, b, c, d, e, f)
	}
}
