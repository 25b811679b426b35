package handoff

import (
	"context"
	"log/slog"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Outbox keeps its rows only in memory.
type Outbox struct {
	boxes *Boxes
	rows  map[string][]byte
	due   chan []byte
}

// Add registers it.
func (o *Outbox) Add(r *message.Router, sub message.Subscriber) {
	r.AddNoPublisherHandler("outbox", "boxes", sub, o.handle)
}

func (o *Outbox) handle(m *message.Message) error {
	if err := o.boxes.db.QueryRowContext(m.Context(), `SELECT 1 FROM closed`).Scan(new(int)); err != nil {
		return err
	}
	o.rows[m.UUID] = m.Payload
	select {
	case o.due <- m.Payload: // want before-effect "may still handle the message when the handler returns"
	default:
	}
	return nil
}

// Work stores what comes.
func (o *Outbox) Work(ctx context.Context) {
	for body := range o.due {
		if err := o.boxes.keep(ctx, body); err != nil {
			slog.Error("keep", "err", err)
		}
	}
}
