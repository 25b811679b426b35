// Package recipes holds the tests that docs/testing/recipes.md shows, and the code that they test.
package recipes

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"time"

	"github.com/redis/go-redis/v9"
)

// A Shop handles products and their reviews.
type Shop struct {
	DB    *sql.DB
	Redis *redis.Client
	// ReviewsPerMinute limits the reviews of each author.
	ReviewsPerMinute int64
}

// A Product is something that the shop sells.
type Product struct {
	ID    string
	Cents int
}

// A Review is a customer's opinion.
type Review struct {
	ID, Author string
	Stars      int
}

// AddProduct stores a new product, and puts its price into the cache.
func (s Shop) AddProduct(ctx context.Context, p Product) error {
	if _, err := s.DB.ExecContext(ctx, `INSERT INTO products (id, cents) VALUES ($1, $2)`, p.ID, p.Cents); err != nil {
		return err
	}
	if err := s.Redis.Set(ctx, "price:"+p.ID, p.Cents, time.Hour).Err(); err != nil {
		log.Print(err) // a reader falls back to the database
	}
	return nil
}

// PostReview stores a review, unless its author has posted too many.
func (s Shop) PostReview(ctx context.Context, r Review) error {
	var count *redis.IntCmd
	if _, err := s.Redis.TxPipelined(ctx, func(tx redis.Pipeliner) error {
		count = tx.Incr(ctx, "rate:"+r.Author)
		return tx.ExpireNX(ctx, "rate:"+r.Author, time.Minute).Err()
	}); err != nil {
		return err
	}
	if count.Val() > s.ReviewsPerMinute {
		return errors.New("too many reviews")
	}
	return s.storeReview(ctx, r)
}

// OnReview stores a review. If that fails, it keeps the review's ID as a dead letter.
func (s Shop) OnReview(ctx context.Context, r Review) error {
	if err := s.storeReview(ctx, r); err != nil {
		_, err = s.DB.ExecContext(ctx, `INSERT INTO failed_reviews (id) VALUES ($1) ON CONFLICT DO NOTHING`, r.ID)
		return err
	}
	return nil
}

func (s Shop) storeReview(ctx context.Context, r Review) error {
	_, err := s.DB.ExecContext(ctx, `INSERT INTO reviews VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`, r.ID, r.Author, r.Stars)
	return err
}
