package generated

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// An EntRole is the purpose of a type that ent generates.
type EntRole uint8

// The roles. Those from EntClient on are database handles, and those from EntQuery
// on build a statement.
const (
	NotEnt EntRole = iota
	EntEntity
	EntClient // of the database or of one entity
	EntTx
	EntQuery
	EntCreate
	EntUpsert
	EntUpdate
	EntDelete
)

var entSuffixes = []struct {
	suffix string
	role   EntRole
}{
	{"Client", EntClient},
	{"Query", EntQuery}, {"Select", EntQuery}, {"GroupBy", EntQuery}, {"selector", EntQuery},
	{"Create", EntCreate}, {"CreateBulk", EntCreate},
	{"Upsert", EntUpsert}, {"UpsertOne", EntUpsert}, {"UpsertBulk", EntUpsert},
	{"Update", EntUpdate}, {"UpdateOne", EntUpdate},
	{"Delete", EntDelete}, {"DeleteOne", EntDelete},
}

// splitEntName splits the name of a handle type into its entity, if any, and role.
func splitEntName(name string) (entity string, role EntRole) {
	switch name {
	case "Tx":
		return "", EntTx
	case "config":
		return "", EntClient
	}
	for _, s := range entSuffixes {
		if entity, ok := strings.CutSuffix(name, s.suffix); ok {
			return entity, s.role
		}
	}
	return "", NotEnt
}

// EntType returns the role of the type that t is or points to, and its entity, if any.
func EntType(t types.Type) (entity string, role EntRole) {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		t = p.Elem()
	}
	n, ok := types.Unalias(t).(*types.Named)
	if !ok || n.Obj().Pkg() == nil {
		return "", NotEnt
	}
	name, scope := n.Obj().Name(), n.Obj().Pkg().Scope()
	if _, ok := n.Underlying().(*types.Struct); !ok || !embedsEntConfig(scope.Lookup("Client")) {
		return "", NotEnt
	}
	if embedsEntConfig(scope.Lookup(name + "Query")) {
		return name, EntEntity
	}
	if entity, role = splitEntName(name); entity != "" && scope.Lookup(entity) == nil {
		return "", NotEnt
	}
	return entity, role
}

// embedsEntConfig reports whether the first field of a type is ent's configuration.
func embedsEntConfig(obj types.Object) bool {
	for _, field := range []string{"config", "driver"} {
		if obj == nil {
			return false
		}
		s, ok := obj.Type().Underlying().(*types.Struct)
		if !ok || s.NumFields() == 0 || s.Field(0).Name() != field {
			return false
		}
		obj = s.Field(0)
	}
	driver, ok := obj.Type().(*types.Named)
	return ok && driver.Obj().Pkg() != nil && driver.Obj().Pkg().Path() == "entgo.io/ent/dialect"
}

// isEntAPI reports whether fn belongs to ent's builders or their implementation.
// Accessors and the functions that custom templates add to a client do not.
func isEntAPI(fn *ast.FuncDecl) bool {
	name, recv, result := fn.Name.Name, firstType(fn.Recv), firstType(fn.Type.Results)
	entity, role := splitEntName(recv)
	resultEntity, resultRole := splitEntName(result)
	switch {
	case name == "init" && recv == "":
		return false
	case resultRole == EntClient && role == NotEnt && firstType(fn.Type.Params) == "context.Context": // it may pick the context's transaction
		return false
	case !ast.IsExported(name), entity != "", resultEntity != "", role == EntQuery, strings.HasSuffix(recv, "Mutation"):
		return true
	case recv == "":
		return result == "OrderOption" || strings.HasPrefix(result, "predicate.")
	}
	return name == "String" || role != NotEnt && slices.Contains([]string{"Tx", "BeginTx", "Commit", "Rollback", "Client", "Debug", "Mutate", "ExecContext", "QueryContext"}, name)
}
