//go:build example || lint

//example:begin test/confirmation

package wallets

import (
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
)

// TestRemind calls a function that publishes with the real client. The broker
// loses each publish that asks for no confirmation, so the call must not succeed
// without one. Build the client with the service's own code, which has its options.
// If main does that, run the program as the example "outbox" does.
func TestRemind(t *testing.T) {
	deliverytest.Service[string]{
		// This function uses no database, so there is no Setup.
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			writer := NewWriter(kafkatest.Addr(p, "reminders"))
			p.Cleanup(func() { writer.Close() })
			return Wallets{Writer: writer}.Remind, nil
		},
	}.Requests(t, "ann")
}

//example:end
