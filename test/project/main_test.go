// Package project tests the repository as a whole: its documents, its GitHub
// action and the order of its imports.
package project

import (
	"log"
	"os"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/slowtest"
)

// TestMain runs the tests in the root of the repository.
func TestMain(m *testing.M) {
	if err := os.Chdir("../.."); err != nil {
		log.Fatal(err)
	}
	slowtest.SkipIfShort()
	m.Run()
}
