package outages

import (
	"context"
	"log"

	"github.com/google/uuid"
)

// CountedByFreshKey would take a room twice, since its inbox never has the key that it looks for.
func (h *Hotel) CountedByFreshKey(ctx context.Context) {
	r := newReader()
	for {
		m, err := r.ReadMessage(ctx) // want auto-ack
		if err != nil {
			return
		}
		if err := h.takeByFreshKey(ctx, string(m.Value)); err != nil {
			log.Print(err)
		}
	}
}

func (h *Hotel) takeByFreshKey(ctx context.Context, id string) error {
	var seen bool
	if err := h.db.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM requests WHERE id = $1)`, uuid.New()).Scan(&seen); err != nil {
		return err
	}
	if seen {
		return nil
	}
	_, err := h.db.ExecContext(ctx, `UPDATE rooms SET free = free - 1 WHERE id = $1`, id)
	return err
}
