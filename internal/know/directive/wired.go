package directive

import "slices"

// A Role is the part that a function plays in a generated outbox. It is the word after
// //deliverylint:wired.
type Role string

// The roles.
const (
	RoleTx     Role = "tx"     // func(ctx, tx) returns a context that carries tx
	RoleClient Role = "client" // func(ctx, route, client) wraps one method of the client
	RoleRoute  Role = "route"  // func(route, ...) gives the relay a client
	RoleRelay  Role = "relay"  // starts the relay
)

func parseWired(words []string) (d Directive, flaw string) {
	if len(words) == 0 || !slices.Contains([]Role{RoleTx, RoleClient, RoleRoute, RoleRelay}, Role(words[0])) {
		return Directive{}, "needs a role (known: tx, client, route, relay)"
	}
	return Directive{Verb: Wired, Handle: Receiver, Role: Role(words[0])}, ""
}

// RoleOf returns the role that list declares, or "".
func RoleOf(list []Directive) Role {
	for _, d := range list {
		if d.Verb == Wired {
			return d.Role
		}
	}
	return ""
}
