// Package env is what the environment tells a program.
package env

import (
	"bufio"
	"log"
	"os"
)

// The addresses or URLs of the servers.
var (
	Broker   = os.Getenv("BROKER")
	Database = os.Getenv("DATABASE_URL")
)

// Requests returns the IDs of the parcels that callers want to register.
func Requests() []string {
	var ids []string
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		ids = append(ids, lines.Text())
	}
	if err := lines.Err(); err != nil {
		log.Fatal(err)
	}
	return ids
}
