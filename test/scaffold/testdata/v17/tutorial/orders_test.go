package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
)

func TestPlace(t *testing.T) {
	deliverytest.Service[string]{Setup: migrate, Start: start}.Requests(t, "book")
}

func migrate(db *sql.DB, _ string) error {
	files, _ := filepath.Glob("migrations/*.up.sql")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if _, err := db.Exec(string(text)); err != nil {
			return err
		}
	}
	return nil
}

func start(p *deliverytest.Process) (deliverytest.Handler[string], error) {
	port := p.FreePort()
	addr := fmt.Sprint("127.0.0.1:", port)
	place := func(ctx context.Context, item string) error {
		request, _ := http.NewRequestWithContext(ctx, "POST", "http://"+addr+"/orders?item="+item, nil)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode >= 300 {
			return errors.New(response.Status)
		}
		return nil
	}
	return place, p.Run(deliverytest.Program{
		Path: ".", Port: port,
		Env: []string{"DATABASE_URL=" + p.URL(), "NATS_URL=" + natstest.URL(p), "ADDR=" + addr},
	})
}
