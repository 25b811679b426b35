// Orders is the HTTP server that the recipes test. Each recipe turns on one of its options.
package main

import (
	"database/sql"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"

	_ "github.com/lib/pq"
)

func main() {
	configFile := flag.String("config", "", "read the database's URL from this JSON file")
	migrate := flag.Bool("migrate", false, "create the tables before serving")
	flag.Parse()

	config := struct{ Database string }{os.Getenv("DATABASE_URL")}
	if *configFile != "" {
		text, err := os.ReadFile(*configFile)
		check(err)
		check(json.Unmarshal(text, &config))
	}
	db, err := sql.Open("postgres", config.Database)
	check(err)
	if *migrate {
		schema, err := os.ReadFile("recipes/migrations/1_shop.sql")
		check(err)
		_, err = db.Exec(string(schema))
		check(err)
	}

	// handle runs one statement, which returns the ID of an order.
	handle := func(pattern, statement string) {
		http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if !isAuthorized(r) {
				http.Error(w, "who are you?", http.StatusUnauthorized)
				return
			}
			var id int64
			if err := db.QueryRowContext(r.Context(), statement, r.PathValue("id")).Scan(&id); err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
				return
			}
			fmt.Fprint(w, id)
		})
	}
	handle("POST /products/{id}/orders", `
		WITH sold AS (UPDATE products SET stock = stock - 1 WHERE id = $1 AND stock > 0 RETURNING id)
		INSERT INTO orders (product) SELECT id FROM sold RETURNING id`)
	handle("POST /orders/{id}/cancel", `UPDATE orders SET state = 'canceled' WHERE id = $1 RETURNING id`)
	log.Fatal(http.ListenAndServe(":8080", nil))
}

// isAuthorized asks the identity provider about the request's token, if a provider is configured.
func isAuthorized(r *http.Request) bool {
	provider := os.Getenv("USERINFO_URL")
	if provider == "" {
		return true
	}
	question, err := http.NewRequestWithContext(r.Context(), http.MethodGet, provider, nil)
	check(err)
	question.Header.Set("Authorization", r.Header.Get("Authorization"))
	response, err := http.DefaultClient.Do(question)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
