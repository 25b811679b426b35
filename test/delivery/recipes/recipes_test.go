package recipes

import (
	"context"
	"database/sql"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	_ "github.com/lib/pq"
	"github.com/redis/go-redis/v9"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/redistest"
)

// TestRecipesAreRun in test/project checks that docs/testing/recipes.md quotes this file.

var setup = deliverytest.Migrate("migrations",
	`INSERT INTO products (id, stock) VALUES ('tea', 10)`,
)

var orderTea = deliverytest.Request{Path: "/products/tea/orders"}

func TestSeedRows(t *testing.T) {
	deliverytest.Service[deliverytest.Request]{
		Setup: setup,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[deliverytest.Request], error) {
			return p.Sender(8080), p.Run(deliverytest.Program{
				Path: "./cmd/orders",
				Port: 8080,
				Env:  []string{"DATABASE_URL=" + p.URL()},
			})
		},
	}.Requests(t, orderTea)
}

func TestAuthentication(t *testing.T) {
	deliverytest.Service[deliverytest.Request]{
		Setup: setup,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[deliverytest.Request], error) {
			p.Serve("login.example", deliverytest.Reply(`{"sub": "ann"}`))
			return p.Sender(8080), p.Run(deliverytest.Program{
				Path: "./cmd/orders",
				Port: 8080,
				Env:  []string{"DATABASE_URL=" + p.URL(), "USERINFO_URL=https://login.example/userinfo"},
			})
		},
	}.Requests(t, deliverytest.Request{
		Path:    "/products/tea/orders",
		Headers: map[string]string{"Authorization": "Bearer made-up-token"},
	})
}

func TestConfigurationFile(t *testing.T) {
	deliverytest.Service[deliverytest.Request]{
		Setup: setup,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[deliverytest.Request], error) {
			file := filepath.Join(t.TempDir(), "config.json")
			config := fmt.Sprintf(`{"database": %q}`, p.URL())
			if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
				return nil, err
			}
			return p.Sender(8080), p.Run(deliverytest.Program{
				Path: "./cmd/orders",
				Port: 8080,
				Args: []string{"-config", file},
			})
		},
	}.Requests(t, orderTea)
}

func TestOwnMigrations(t *testing.T) {
	deliverytest.Service[deliverytest.Request]{
		Start: func(p *deliverytest.Process) (deliverytest.Handler[deliverytest.Request], error) {
			send := p.Sender(8080)
			err := p.Run(deliverytest.Program{
				Path: "./cmd/orders",
				Port: 8080,
				Args: []string{"-migrate"},
				Env:  []string{"DATABASE_URL=" + p.URL()},
			})
			if err != nil {
				return nil, err
			}
			db, err := sql.Open("postgres", p.URL())
			if err != nil {
				return nil, err
			}
			defer db.Close()
			_, err = db.Exec(`INSERT INTO products (id, stock) VALUES ('tea', 10) ON CONFLICT DO NOTHING`)
			return send, err
		},
	}.Requests(t, orderTea)
}

func TestGeneratedID(t *testing.T) {
	deliverytest.Service[string]{
		Setup: setup,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			url := "http://" + p.Addr(8080)
			orderID := deliverytest.State(p, "order ID",
				func() *string { return new(string) },
				func(*string) string { return "" }) // leave the ID out of the comparison
			handler := func(ctx context.Context, action string) (err error) {
				if action == "place" {
					*orderID, err = post(ctx, url+"/products/tea/orders")
				} else {
					_, err = post(ctx, url+"/orders/"+*orderID+"/cancel")
				}
				return err
			}
			return handler, p.Run(deliverytest.Program{
				Path: "./cmd/orders",
				Port: 8080,
				Env:  []string{"DATABASE_URL=" + p.URL()},
			})
		},
	}.Requests(t, "place", "cancel")
}

// post returns the body of the response, or an error unless the status is 200.
func post(ctx context.Context, url string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, nil)
	if err != nil {
		return "", err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("POST %s: %s", url, response.Status)
	}
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

// newShop connects a Shop to the test's database and Redis server.
func newShop(p *deliverytest.Process) (Shop, error) {
	db, err := sql.Open("postgres", p.URL())
	if err != nil {
		return Shop{}, err
	}
	client := redis.NewClient(&redis.Options{Addr: redistest.Addr(p)})
	p.Cleanup(func() {
		db.Close()
		client.Close()
	})
	return Shop{DB: db, Redis: client}, nil
}

func TestCache(t *testing.T) {
	deliverytest.Service[Product]{
		Setup: setup,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[Product], error) {
			shop, err := newShop(p)
			return shop.AddProduct, err
		},
	}.
		Accept("fault: missing redis:price:*", "a reader falls back to the database").
		Accept("hang-up: products without redis:price:*", "a reader falls back to the database").
		Requests(t, Product{ID: "p17", Cents: 700})
}

func TestRateLimiter(t *testing.T) {
	deliverytest.Service[Review]{
		Setup:  setup,
		Ignore: []string{"redis:rate:*"},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[Review], error) {
			shop, err := newShop(p)
			shop.ReviewsPerMinute = 1000
			return shop.PostReview, err
		},
	}.Requests(t, Review{ID: "r1", Author: "ann", Stars: 5})
}

func TestDeadLetters(t *testing.T) {
	deliverytest.Service[Review]{
		Setup:       setup,
		DeadLetters: []string{"failed_reviews"},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[Review], error) {
			shop, err := newShop(p)
			return shop.OnReview, err
		},
	}.Messages(t, Review{ID: "r1", Author: "ann", Stars: 5})
}

func TestInvalidReviewIsKept(t *testing.T) {
	deliverytest.Service[Review]{
		Setup: setup,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[Review], error) {
			shop, err := newShop(p)
			return shop.OnReview, err
		},
	}.Messages(t, Review{ID: "r2", Author: "ann", Stars: 99})
}
