package lower

import (
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// generatedOutboxes returns the kind of each package that is a generated outbox. wired is the set of
// those that say so in a comment.
//
// The others have no mark, since their users may edit them. They are known by the declarations that
// every release has generated, including an unexported one, which a handwritten outbox is unlikely to share.
func generatedOutboxes(units []*Unit, wired map[string]bool) map[string]ir.OutboxKind {
	kinds := map[string]ir.OutboxKind{}
	for _, u := range units {
		switch pkg := u.Types; {
		case pkg == nil:
		case declares(pkg, "Enqueue", "NewRelay", "insertMessage") && hasMembers(pkg, "Relay", "Poll", "Keep", "Stats"):
			kinds[u.Path] = ir.CalledOutbox
		case declares(pkg, "Open", "byKeyAndVersion") && hasMembers(pkg, "Outbox", "Commit", "Add", "Drain"):
			kinds[u.Path] = ir.MongoOutbox
		}
	}
	for path := range wired { // the earliest ones also have a Relay
		kinds[path] = ir.WiredOutbox
	}
	return kinds
}

func declares(pkg *types.Package, names ...string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return pkg.Scope().Lookup(name) == nil })
}

// hasMembers reports whether the named type of pkg has all the given fields and methods.
func hasMembers(pkg *types.Package, typeName string, members ...string) bool {
	typ := pkg.Scope().Lookup(typeName)
	return typ != nil && !slices.ContainsFunc(members, func(name string) bool { return !ssax.HasMember(typ.Type(), name) })
}
