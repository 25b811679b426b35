package inbox

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"unicode/utf8"

	"example.org/service/dbtx"
)

// ErrDuplicate is the error of every statement that runs in Do for a duplicate.
var ErrDuplicate = errors.New("inbox: the message was already handled")

const insertClaim = `INSERT INTO inbox (consumer, message_id) VALUES ($1, $2) ON CONFLICT DO NOTHING`

type claimedKey struct{}

// Do applies a message once. It runs apply in a dbtx unit, whose transaction records
// the message before its first statement, and commits unless apply fails.
//
// For a duplicate, the statements of apply fail with ErrDuplicate and Do returns nil.
// A message without an ID is always applied. A nested Do relies on the outer record.
//
//deliverylint:dedupe atomic=true
func Do(ctx context.Context, consumer, messageID string, apply func(ctx context.Context) error) error {
	ctx, unit := dbtx.Begin(ctx)
	defer unit.Rollback()
	duplicate := false
	if messageID != "" && ctx.Value(claimedKey{}) == nil {
		ctx = context.WithValue(ctx, claimedKey{}, true)
		unit.OnBegin(func(ctx context.Context) error {
			err := claim(ctx, fit(consumer, 128), fit(messageID, 255))
			duplicate = errors.Is(err, ErrDuplicate)
			return err
		})
	}
	if err := apply(ctx); err != nil && !duplicate {
		return err
	}
	if duplicate {
		return nil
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
