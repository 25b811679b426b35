package main

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/nats-io/nats.go"
)

func start() {
	http.HandleFunc("POST /loans/{id}", func(w http.ResponseWriter, r *http.Request) {
		if err := lend(r.Context(), r.PathValue("id"), r.FormValue("member")); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	js.Subscribe("fines.issued", func(m *nats.Msg) {
		var e Fine
		if err := json.Unmarshal(m.Data, &e); err != nil {
			m.Term()
			return
		}
		settle(m, charge(context.Background(), e))
	}, nats.ManualAck(), nats.MaxDeliver(10))
	js.Subscribe("copies.moved", func(m *nats.Msg) {
		var e Move
		if err := json.Unmarshal(m.Data, &e); err != nil {
			m.Term()
			return
		}
		settle(m, move(context.Background(), e))
	}, nats.ManualAck(), nats.MaxDeliver(10))
}
