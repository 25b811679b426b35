package engine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file decides whether a stubbed HTTP API refuses an idempotency key that comes with another
// request.

// RefusesKey implements [op.Host]. The API refuses the key, unless the test ignores one of the two
// requests or each field that differs, or accepts one key on several paths of that API. A refusal
// ends a fault-free run, since one of its requests can never succeed.
func (p *Process) RefusesKey(api string, reuse op.KeyReuse) bool {
	r := p.run
	first, second := state.CallPrefix+reuse.First, state.CallPrefix+reuse.Second
	isOnOtherPath := reuse.Fields == nil
	reuse.Fields = slices.DeleteFunc(slices.Clone(reuse.Fields), func(field string) bool { return r.Ignores(second, field) })
	if r.Ignores(first, "") || r.Ignores(second, "") || !isOnOtherPath && len(reuse.Fields) == 0 {
		return false
	}
	conflict := judge.KeyConflict{API: api, KeyReuse: reuse}
	conflict.IsAccepted = slices.ContainsFunc(r.Accepted, conflict.IsCoveredBy)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.actor(p).work == nil { // a request of the service's start belongs to no message
		return false
	}
	r.keyConflicts = append(r.keyConflicts, conflict)
	switch {
	case conflict.IsAccepted:
		return false
	case r.watch.Mode != idle.FaultFree:
	case isOnOtherPath:
		r.giveUpLocked(judge.Misuse, fmt.Sprintf("%v.\n%s\nOtherwise give each request a key of its own",
			conflict, strings.Join(conflict.Advice(r.Method), "\n")))
	default:
		r.giveUpLocked(judge.Misuse, fmt.Sprintf("%v. Give each request a key of its own", conflict))
	}
	return true
}
