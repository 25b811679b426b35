package webhook

import (
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
)

// RefusedTogether answers two failures in one branch, which is correct.
func (h *Hooks) RefusedTogether(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if !genuine(body, r.Header.Get("X-Signature")) {
		return
	}
	var event struct{ ID string }
	if json.Unmarshal(body, &event) != nil || h.keep(r.Context(), body) != nil {
		w.WriteHeader(http.StatusInternalServerError)
	}
}

// LoggedTogether only logs both.
func (h *Hooks) LoggedTogether(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if !genuine(body, r.Header.Get("X-Signature")) {
		return
	}
	var event struct{ ID string }
	if json.Unmarshal(body, &event) != nil || h.keep(r.Context(), body) != nil { // want on-failure
		slog.Error("dropped")
	}
}

type renderer struct{ write func(int) }

func render(w http.ResponseWriter) renderer { return renderer{w.WriteHeader} }
func (r renderer) Status(code int)          { r.write(code) }

// RefusedByWrapper answers through a value that it makes from the writer, which is correct.
func (h *Hooks) RefusedByWrapper(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if !genuine(body, r.Header.Get("X-Signature")) {
		return
	}
	if err := h.keep(r.Context(), body); err != nil {
		render(w).Status(http.StatusServiceUnavailable)
	}
}
