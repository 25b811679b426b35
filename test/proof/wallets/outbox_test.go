//go:build example || lint

//example:begin test/outbox

package wallets

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
)

// TestPayments runs the real server, and kills it at each step. A request must
// have both its change and its event, or neither. The test finds the relay by
// itself, so it stays the same after the repair. Let that relay poll each second,
// and give its events an ID, by which consumers can tell a copy.
//
// If a message causes the change, and not a request, send it as the example
// "acknowledgement" does. Each address of the program must be one from p.
func TestPayments(t *testing.T) {
	deliverytest.Service[string]{
		Setup: func(db *sql.DB, url string) error {
			if err := Migrate(url); err != nil { // all of the service's own migrations
				return err
			}
			_, err := db.Exec(`INSERT INTO wallets (id, cents) VALUES ('ann', 500)`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			port := p.FreePort()
			post := func(ctx context.Context, body string) error {
				url := fmt.Sprintf("http://127.0.0.1:%d/payments", port)
				request, _ := http.NewRequestWithContext(ctx, "POST", url, strings.NewReader(body))
				request.Header.Set("Content-Type", "application/json")
				response, err := http.DefaultClient.Do(request)
				if err != nil {
					return err
				}
				if response.Body.Close(); response.StatusCode >= 300 {
					return errors.New(response.Status)
				}
				return nil
			}
			return post, p.Run(deliverytest.Program{
				Path: "./cmd/payments",
				Port: port,
				Env: []string{
					"DATABASE_URL=" + p.URL(),
					"KAFKA_BROKERS=" + kafkatest.Addr(p, "payments"),
					fmt.Sprint("PORT=", port),
				},
			})
		},
	}.Requests(t, `{"wallet": "ann", "cents": 100}`, `{"wallet": "ann", "cents": 30}`)
}

//example:end
