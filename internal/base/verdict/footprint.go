package verdict

import "strings"

// A Footprint describes a site by what it does, which a refactoring leaves unchanged.
// Its lists are sorted sets. Functions are declared ones, qualified by their import paths.
type Footprint struct {
	// Effects are the operations of the site and of the other half of its violation, as the
	// answers file spells them: "update accounts (add balance; where id)".
	Effects []string
	// Operations are the effects without their columns, and Work the durable ones as far as their
	// calls alone show, with one verb for all writes.
	Operations, Work []Operation
	// Columns are those that its writes assign. Constants are the constant arguments on the way
	// to a publish or an outbox write, which may include the name of the event.
	Columns, Constants []string
	// Entries are the nearest handlers, endpoints or uncalled functions from which the site is
	// reached. A function literal is its declared function followed by "$".
	Entries []string
	// Callers are the functions that call the site's function.
	Callers []string
	// Words are the names and literals in the source of the call. They only tell like sites apart.
	Words []string
}

// An Operation is a verb of the answers file with its table or topic, which is "" if unknown.
type Operation struct{ Verb, Object string }

func (o Operation) String() string { return strings.TrimSpace(o.Verb + " " + o.Object) }
