// Settings prints its arguments, its variable SMTP_PASS and its file .env without their names, and
// then exits.
package main

import (
	"log"
	"os"
	"strings"
)

func main() {
	file, _ := os.ReadFile(".env")
	_, value, _ := strings.Cut(string(file), "=")
	log.Fatal("not valid: ", os.Args[2], " ", os.Getenv("SMTP_PASS"), " ", value)
}
