package fixes

import (
	"context"
	"log/slog"

	"github.com/cenkalti/backoff/v5"
)

// UnderBackoff retries through a library.
func (s *Store) UnderBackoff(ctx context.Context) error {
	r := reader()
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if _, err := backoff.Retry(ctx, func() (bool, error) { // want on-failure
			return true, s.keep(ctx, string(m.Key))
		}, backoff.WithMaxTries(3)); err != nil {
			slog.Error("keep", "err", err)
			continue
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}
