package webhook

import (
	"io"
	"log"
	"net/http"
)

func (p *Parcels) handleWebhook(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, "incomplete request", http.StatusBadRequest)
		return
	}
	if err := p.keep(r.Context(), string(body)); err != nil {
		log.Print(err)
	}
	w.WriteHeader(http.StatusOK)
}
