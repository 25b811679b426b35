package outcome

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file decides the tests that look an [UnlistedError] up in a list:
//
//	slices.ContainsFunc(transient, func(t error) bool { return errors.Is(err, t) })
//	for _, text := range transient { if strings.Contains(err.Error(), text) { ... } }

// failsLookup reports whether c compares an [UnlistedError], or its message or code, with a list or a member of one.
func (c *call) failsLookup() bool {
	if c.run.Error != UnlistedError {
		return false
	}
	var tested, listed *value
	switch _, isTextTest := textTests[c.in.Name]; {
	case isTextTest, c.in.Name == "errors.Is", catalog.ErrorFuncs.Has(c.in.Name) && c.method() == "Is":
		tested, listed = c.args[0], c.args[1]
	case c.in.Name == "slices.Contains":
		tested, listed = c.args[1], c.args[0]
	default:
		return false
	}
	if tested.tags&told == 0 || listed.kind != symbol || listed.tags&told != 0 {
		return false
	}
	if tested.kind == detail {
		return !c.mayAddListedError(tested.describedError())
	}
	return tested.isError() && !c.mayAddListedError(tested)
}

// mayAddListedError reports whether err also wraps an error that a list may name:
//
//	errors.Join(errStorage, err)
func (c *call) mayAddListedError(err *value) bool {
	return slices.ContainsFunc(c.chain(err), func(e *value) bool {
		return e.kind == sentinel || e.kind == symbol || e.kind == boxed && c.run.methodOf(e, "Is") != nil
	})
}

// searchesList reports whether c runs a predicate that may look an [UnlistedError] up.
func (c *call) searchesList() bool {
	return c.run.Error == UnlistedError && c.node.Callback().Until == catalog.UntilAccepted
}
