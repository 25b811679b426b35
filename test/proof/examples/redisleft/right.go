//go:build ignore

package redisleft

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/redis/go-redis/v9"
)

// Run consumes until ctx is done.
func (p *Parcels) Run(ctx context.Context, rdb *redis.Client) error {
	//example:begin ack/left-pop
	for { // at the start, take back all unfinished messages; their work is idempotent
		if err := rdb.LMove(ctx, "{parcels}:busy", "parcels", "RIGHT", "LEFT").Err(); errors.Is(err, redis.Nil) {
			break
		} else if err != nil {
			return err
		}
	}
	for {
		id, err := rdb.BLMove(ctx, "parcels", "{parcels}:busy", "LEFT", "RIGHT", 0).Result() // the braces keep both lists on one node
		if err != nil {
			return err
		}
		if err := p.keepWithRetries(ctx, id); err != nil { // a few delayed attempts
			log.Print(err)
			continue // it stays in {parcels}:busy until the next start
		}
		if err := rdb.LRem(ctx, "{parcels}:busy", 1, id).Err(); err != nil {
			return err
		}
	}
	//example:end
}

func (p *Parcels) keepWithRetries(ctx context.Context, id string) error {
	for attempt := 1; ; attempt++ {
		err := p.keep(ctx, id)
		if err == nil || attempt == 3 {
			return err
		}
		time.Sleep(20 * time.Millisecond) // short, for the tests
	}
}
