package uploads

import (
	"encoding/json"
	"log/slog"
	"net/http"

	"github.com/segmentio/kafka-go"
)

// Inbound hands what users send on to workers.
type Inbound struct {
	Files
	queue *kafka.Writer
}

// Accept says that the job was accepted, though nobody has it.
func (i *Inbound) Accept(w http.ResponseWriter, r *http.Request) {
	body, err := json.Marshal(r.URL.Query())
	if err != nil {
		http.Error(w, "no", http.StatusBadRequest)
		return
	}
	if err := i.queue.WriteMessages(r.Context(), kafka.Message{Value: body}); err != nil { // want on-failure "the request is still accepted"
		slog.Error("queue", "err", err)
	}
	w.WriteHeader(http.StatusAccepted)
}

// Forgetful has no return behind its refusal, which is what is sent.
func (i *Inbound) Forgetful(w http.ResponseWriter, r *http.Request) {
	if err := i.queue.WriteMessages(r.Context(), kafka.Message{Value: []byte(r.URL.RawQuery)}); err != nil {
		http.Error(w, "later", http.StatusServiceUnavailable)
	}
	w.WriteHeader(http.StatusAccepted)
}

// Refuse says that it wasn't.
func (i *Inbound) Refuse(w http.ResponseWriter, r *http.Request) {
	if err := i.queue.WriteMessages(r.Context(), kafka.Message{Value: []byte(r.URL.RawQuery)}); err != nil {
		http.Error(w, "later", http.StatusServiceUnavailable)
		return
	}
	w.WriteHeader(http.StatusAccepted)
}

// Seen tells of a visit by the way: the page is what was asked for.
func (i *Inbound) Seen(w http.ResponseWriter, r *http.Request) {
	if err := i.queue.WriteMessages(r.Context(), kafka.Message{Value: []byte(r.URL.Path)}); err != nil {
		slog.Warn("seen", "err", err)
	}
	w.WriteHeader(http.StatusOK)
}
