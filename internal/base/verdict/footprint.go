package verdict

// A Footprint describes a site by what it does, which a refactoring leaves unchanged.
// Its lists are sorted sets. Functions are declared ones, qualified by their import paths.
type Footprint struct {
	// Effects are the operations of the site and of the other half of its violation, as the
	// answers file spells them: "update accounts (add balance; where id)".
	Effects []string
	// Work names the durable ones as far as their calls alone show: "write accounts", "publish".
	Work []string
	// Entries are the nearest handlers, endpoints or uncalled functions from which the site is
	// reached. A function literal is its declared function followed by "$".
	Entries []string
	// Callers are the functions that call the site's function.
	Callers []string
}
