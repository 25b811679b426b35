package inbox

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"strings"
	"sync"
	"unicode/utf8"

	"example.com/written/dbtx"
)

// ErrDuplicate is the error of a statement that runs in Do for a duplicate.
var ErrDuplicate = errors.New("inbox: the message was already handled")

const insertClaim = `INSERT INTO inbox (consumer, message_id) VALUES ($1, $2) ON CONFLICT DO NOTHING`

type (
	claimedKey struct{}
	poolKey    struct{}
)

// On returns a context under which Do records messages through the pool db.
func On[Pool any](ctx context.Context, db Pool) context.Context {
	return context.WithValue(ctx, poolKey{}, db)
}

// defaults holds the pools that SetDefault was given.
var defaults sync.Map

// SetDefault names the pool of the handlers that cannot name it themselves. Call it at startup.
func SetDefault[Pool comparable](db Pool) { defaults.Store(db, true) }

// OnDefault is like On for the pool of SetDefault. Unless there is exactly one, it returns ctx.
func OnDefault(ctx context.Context) context.Context {
	var pools []any
	defaults.Range(func(db, _ any) bool {
		pools = append(pools, db)
		return true
	})
	if len(pools) != 1 {
		return ctx
	}
	return On(ctx, pools[0])
}

// Do applies a message once. It records the message and runs apply in one dbtx unit,
// which commits unless apply fails. For a duplicate, Do returns nil.
//
// If ctx names the pool (see On), the record is made first, and apply does not run for a duplicate.
// Otherwise the first statement of apply supplies the pool. The record then precedes that
// statement, which fails with ErrDuplicate; apply must return when a statement fails.
//
// A message without an ID is logged and applied. A nested Do relies on the outer record.
//
//deliverylint:dedupe atomic=true
func Do(ctx context.Context, consumer, messageID string, apply func(ctx context.Context) error) error {
	ctx, unit := dbtx.Begin(ctx)
	defer unit.Rollback()
	var err error
	duplicate := false
	if messageID == "" {
		slog.WarnContext(ctx, "inbox: the message has no ID, so a duplicate would be applied again", "consumer", consumer)
	} else if ctx.Value(claimedKey{}) == nil {
		ctx = context.WithValue(ctx, claimedKey{}, true)
		unit.OnBegin(func(ctx context.Context) error {
			err := claim(ctx, fit(consumer, 128), fit(messageID, 255))
			duplicate = errors.Is(err, ErrDuplicate)
			return err
		})
		if db := ctx.Value(poolKey{}); db != nil {
			err = dbtx.Open(ctx, db)
		}
	}
	if err == nil {
		err = apply(ctx)
	}
	switch {
	case duplicate:
		return nil
	case err != nil:
		return err
	}
	return unit.Commit()
}

func claim(ctx context.Context, consumer, messageID string) error {
	n, err := dbtx.Exec(ctx, insertClaim, consumer, messageID)
	if err != nil {
		return fmt.Errorf("inbox: recording %s for %s: %w", messageID, consumer, err)
	}
	if n == 0 {
		return ErrDuplicate
	}
	return nil
}

// fit returns key, or its hash if a text column of that width cannot hold it.
func fit(key string, width int) string {
	if utf8.RuneCountInString(key) <= width && utf8.ValidString(key) && !strings.ContainsRune(key, 0) {
		return key
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(key)))
}

// ID formats a number or UUID as a message ID. The zero value is no ID.
func ID(value interface{}) string {
	if value == nil || reflect.ValueOf(value).IsZero() {
		return ""
	}
	return fmt.Sprint(value)
}
