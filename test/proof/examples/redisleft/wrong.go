package redisleft

import (
	"context"
	"log"

	"github.com/redis/go-redis/v9"
)

// Run consumes until ctx is done.
func (p *Parcels) Run(ctx context.Context, rdb *redis.Client) error {
	for {
		popped, err := rdb.BLPop(ctx, 0, "parcels").Result()
		if err != nil {
			return err
		}
		if err := p.keep(ctx, popped[1]); err != nil {
			log.Print(err)
		}
	}
}
