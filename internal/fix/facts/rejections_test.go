package facts_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

func TestRejections(t *testing.T) {
	const prelude = `
var errBusy, errInvalid = errors.New("busy"), errors.New("invalid")
func save() error { _, err := db.Exec("UPDATE a SET n = 1"); return err }
func place() error { if save() != nil { return errBusy }; return nil }
func statusOf(err error) int { if errors.Is(err, errBusy) { return 503 }; return 400 }
func F(w http.ResponseWriter, d amqp.Delivery) { err := place(); if err == nil { return }; `
	for _, test := range []struct {
		name, reaction            string
		mayAddErrors, clientError bool
	}{
		{"all retried", "d.Nack(false, true)", true, false},
		{"all discarded", "d.Nack(false, false)", true, false},
		{"invalid ones discarded", "if errors.Is(err, errInvalid) { d.Nack(false, false) } else { d.Nack(false, true) }", true, false},
		{"marked ones retried", "if errors.Is(err, errBusy) { d.Nack(false, true) } else { d.Nack(false, false) }", false, false},
		{"server error", "w.WriteHeader(500)", true, false},
		{"client error", "w.WriteHeader(400)", false, true},
		{"too many requests", "w.WriteHeader(429)", true, false},
		{"client error for invalid ones", "if errors.Is(err, errInvalid) { w.WriteHeader(422) } else { w.WriteHeader(500) }", true, false},
		{"server error for marked ones", "w.WriteHeader(statusOf(err))", false, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := fixtest.Call(t, fixtest.Build(t, prelude+test.reaction+" }"), "db.Exec")
			if err := facts.MayAddErrors(s); (err == nil) != test.mayAddErrors {
				t.Errorf("MayAddErrors = %v", err)
			}
			if err := facts.MayReturnError(s); (err != nil) != test.clientError {
				t.Errorf("MayReturnError = %v", err)
			}
		})
	}
}
