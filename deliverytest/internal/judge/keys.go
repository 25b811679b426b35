package judge

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file describes an idempotency key that has come with two different requests, and names the
// lines by which a test says that its provider allows that.

// A KeyConflict is an idempotency key that the service has sent with two different requests to one
// stubbed HTTP API.
type KeyConflict struct {
	// API is the host of the stubbed API, such as "pay.example".
	API string
	// KeyReuse names the two requests, and says how they differ.
	op.KeyReuse
	// IsAccepted is true if a call of Service.Accept allows the conflict, so that the API has
	// handled the second request. Otherwise the API has refused that request.
	IsAccepted bool
}

// acceptance returns the first argument of the call of Service.Accept that allows one key on
// several paths of the API. Users store this text, so it must not change.
func (c KeyConflict) acceptance() string { return "one key for several paths of " + c.API }

// IsCoveredBy reports whether the call a of Service.Accept allows c.
func (c KeyConflict) IsCoveredBy(a Acceptance) bool {
	return len(c.Fields) == 0 && strings.TrimPrefix(a.What, sometimes) == c.acceptance()
}

// String returns a clause that says which requests share a key, and what follows from that.
func (c KeyConflict) String() string {
	requests := "two different requests of " + c.Second
	if c.First != c.Second {
		requests = c.First + " and " + c.Second
	}
	text := requests + " have the same idempotency key, so the provider refuses the second"
	if len(c.Fields) > 0 {
		text += ". They differ in " + state.Short(strings.Join(c.Fields, ", "))
	}
	return text
}

// Advice returns the lines that say how a test allows c. method is the method that the test calls.
func (c KeyConflict) Advice(method plan.Method) []string {
	if len(c.Fields) == 0 {
		return []string{
			"If the provider keeps its keys for each path, add this before ." + string(method) + ":",
			fmt.Sprintf("  .Accept(%q, %q)", c.acceptance(), Placeholder),
		}
	}
	var patterns []string
	for _, field := range c.Fields {
		patterns = addNew(patterns, strconv.Quote(state.Difference{Source: state.CallPrefix + c.Second, Field: field}.Pattern()))
	}
	return []string{"If the provider allows that, add to Ignore: " + strings.Join(patterns, ", ")}
}

// refusedKey returns the first conflict in o for which an API has refused a request, or nil.
func (o *Outcome) refusedKey() *KeyConflict {
	for i, c := range o.KeyConflicts {
		if !c.IsAccepted {
			return &o.KeyConflicts[i]
		}
	}
	return nil
}
