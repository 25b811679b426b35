package webhook

import (
	"io"
	"log/slog"
	"net/http"
)

func reply(w http.ResponseWriter, status int) { w.WriteHeader(status) }
func accept(w http.ResponseWriter)            { reply(w, http.StatusOK) }
func refuse(w http.ResponseWriter)            { reply(w, http.StatusBadGateway) }

// AcceptedByHelper answers through a helper that always sends a 200.
func (h *Hooks) AcceptedByHelper(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if err := h.keep(r.Context(), body); err != nil { // want on-failure
		slog.Error("keep", "err", err)
	}
	accept(w)
}

// RefusedByHelper is correct.
func (h *Hooks) RefusedByHelper(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if err := h.keep(r.Context(), body); err != nil {
		refuse(w)
		return
	}
	accept(w)
}

// RefusedTooLate has already sent its status.
func (h *Hooks) RefusedTooLate(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	w.WriteHeader(http.StatusOK)
	if err := h.keep(r.Context(), body); err != nil { // want on-failure
		refuse(w)
	}
}
