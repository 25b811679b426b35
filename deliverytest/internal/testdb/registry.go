package testdb

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"sync"
	"sync/atomic"
)

// NameStart starts the name of each database that any test creates.
const NameStart = "deliverytest_"

// A Registry names the databases of one test on one server, and drops them in the background. It is
// safe for concurrent use.
type Registry struct {
	// Prefix starts each name that NewName returns. It is random, so tests that share a server do
	// not collide. The PostgreSQL or MySQL code marks the prefix as in use on the server while its
	// test runs, so that a later test can find the databases that a killed test has left.
	Prefix string

	// drop drops the named database.
	drop func(name string) error
	// count is the number of names that NewName has returned.
	count atomic.Int64
	// drops counts the calls of drop that are still running.
	drops sync.WaitGroup

	// mu guards dropErrors.
	mu sync.Mutex
	// dropErrors holds the errors of the calls of drop that have failed.
	dropErrors []error
}

// NewRegistry returns a registry for the databases that one test creates. Their names start with a
// new random prefix. The registry calls drop to drop one of the databases.
func NewRegistry(drop func(name string) error) (*Registry, error) {
	random := make([]byte, 8)
	if _, err := rand.Read(random); err != nil {
		return nil, err
	}
	return &Registry{Prefix: NameStart + hex.EncodeToString(random), drop: drop}, nil
}

// NewName returns a name that has not been used before, such as deliverytest_0123456789abcdef_7.
func (r *Registry) NewName() string { return fmt.Sprintf("%s_%d", r.Prefix, r.count.Add(1)) }

// generatedName matches a result of [Registry.NewName], and captures its prefix.
var generatedName = regexp.MustCompile(`^(` + NameStart + `[0-9a-f]{16})_\d+$`)

// PrefixOf returns the Prefix of the registry that has generated a name, in this test or in any
// other test. It returns "" if the name does not have the form of a generated name.
func PrefixOf(name string) string {
	if m := generatedName.FindStringSubmatch(name); m != nil {
		return m[1]
	}
	return ""
}

// DropLater drops the named database in the background. [Registry.Wait] returns any error.
func (r *Registry) DropLater(name string) {
	r.drops.Add(1)
	go func() {
		defer r.drops.Done()
		if err := r.drop(name); err != nil {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.dropErrors = append(r.dropErrors, fmt.Errorf("dropping %s: %w", name, err))
		}
	}()
}

// Wait blocks until the drops that DropLater has started have ended, and returns their errors.
func (r *Registry) Wait() error {
	r.drops.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	return errors.Join(r.dropErrors...)
}
