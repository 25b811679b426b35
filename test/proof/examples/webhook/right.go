//go:build ignore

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
	//example:begin ack/response
	// keep is idempotent. For slow work, store the request here and let a worker do the rest.
	if err := p.keep(r.Context(), string(body)); err != nil {
		log.Print(err)
		http.Error(w, "try again later", http.StatusInternalServerError)
		return
	}
	w.WriteHeader(http.StatusOK)
	//example:end
}
