package rewrite

import (
	"errors"
	"fmt"
	"go/ast"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// IsMongoUpdate reports whether the call at s is UpdateOne or UpdateMany of a MongoDB collection.
func IsMongoUpdate(s *edit.Site) bool {
	return slices.ContainsFunc([]string{"go.mongodb.org/mongo-driver/mongo", "go.mongodb.org/mongo-driver/v2/mongo"}, func(pkg string) bool {
		return s.Is(s.Call, pkg, "Collection", "UpdateOne", "UpdateMany")
	})
}

// ExcludeFromFilter makes such an update skip the documents whose field has one of the values, which are Go expressions.
func ExcludeFromFilter(e *edit.Edits, s *edit.Site, field string, values []string) error {
	if len(s.Call.Args) != 3 {
		return errors.New("the update has options, and an upsert would insert a second document where the guard fails")
	}
	key := strconv.Quote(field)
	isOtherOperator := func(lit *ast.BasicLit) bool { return strings.HasPrefix(lit.Value, `"$`) && lit.Value != `"$set"` }
	if !edit.Is[*ast.CompositeLit](s.Call.Args[2]) || edit.Contains(s.Call.Args[2], isOtherOperator) {
		return errors.New("the update is not a literal with only $set")
	}
	filter, ok := s.Call.Args[1].(*ast.CompositeLit)
	if !ok || len(filter.Elts) == 0 || edit.Contains(filter, func(lit *ast.BasicLit) bool { return lit.Value == key }) {
		return errors.New("the filter is not a literal without " + field)
	}
	typ, ok := filter.Type.(*ast.SelectorExpr)
	if !ok || typ.Sel.Name != "M" && typ.Sel.Name != "D" {
		return errors.New("the filter is not a bson.M or bson.D")
	}
	condition := fmt.Sprintf(`%[1]s.M{"$nin": %[1]s.A{%s}}`, s.Source(typ.X), strings.Join(values, ", "))
	if typ.Sel.Name == "M" {
		appendElement(e, s, filter, key+": "+condition)
	} else {
		appendElement(e, s, filter, "{Key: "+key+", Value: "+condition+"}")
	}
	return nil
}
