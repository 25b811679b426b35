//go:build ignore

package idempotencykey

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/proof/services/consume"
)

type event struct{ ID string }

// RunRefunds consumes until ctx is done.
func RunRefunds(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, refund)
}

func refund(ctx context.Context, data []byte) error {
	var e event
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://bank.example/refunds", bytes.NewReader(data))
	if err != nil {
		return err
	}
	//example:begin effectunkeyed:right
	req.Header.Set("Idempotency-Key", "refund/"+e.ID)
	resp, err := http.DefaultClient.Do(req)
	//example:end
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}

// RunCharges consumes until ctx is done.
func RunCharges(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, charge)
}

func charge(ctx context.Context, data []byte) error {
	var e event
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://bank.example/charges", bytes.NewReader(data))
	if err != nil {
		return err
	}
	req.Header.Set("Idempotency-Key", "charge/"+e.ID)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}
