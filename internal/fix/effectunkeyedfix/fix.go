// Package effectunkeyedfix repairs the findings of effectunkeyed.
package effectunkeyedfix

import (
	"fmt"
	"go/ast"
	"go/types"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix derives an idempotency key from the ID of the message, for an HTTP request or for
// parameters with a SetIdempotencyKey method that the handler builds itself.
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	s := p.Site(f.Pos)
	if s == nil || f.Category == category.KeyPerAttempt {
		return nil
	}
	setter := keySetter(s)
	list, i := s.Block()
	if setter == "" || list == nil || len(f.Flow) == 0 || f.Flow[len(f.Flow)-1].Pos != f.Pos {
		return fix.Decline("the call does not take a request variable that can hold a key")
	}
	if s.InLoop() || len(f.Flow) > 1 {
		return fix.Decline("the call may run more than once for one message")
	}
	found, _ := facts.MessageID(s)
	if found == nil || len(found.ID) != 1 {
		return facts.ProposeID("no single message with a string ID is in scope", facts.IDCandidates(s))
	}
	value, ok := facts.Select(p, found.Message, found.ID[0])
	if !ok || !types.Identical(value.Type, types.Typ[types.String]) {
		return fix.Decline("the ID of the message is not a string")
	}
	id := value.Text
	// The prefix separates the requests that one message causes.
	prefix := strings.NewReplacer("(", "", ")", "", "*", "").Replace(s.Types.Name()+"."+f.Function) + "/" + strconv.Itoa(ordinal(s)) + "/"
	edits := s.Edits()
	edits.InsertBefore(list[i], fmt.Sprintf("if %s != \"\" {\n\t%s\n}", id, fmt.Sprintf(setter, strconv.Quote(prefix), id)))
	return edits.Unsafe("derive an idempotency key from "+id, "the service honors the key", id+" is unique to each message")
}

// keySetter returns the format of a statement that sets the key of the call's request to
// the sum of two operands, or "".
func keySetter(s *edit.Site) string {
	list, i := s.Block()
	for _, arg := range s.Call.Args {
		name, ok := arg.(*ast.Ident)
		if !ok || list == nil || s.Info.Uses[name].Pos() < s.Body().Pos() || s.Info.Uses[name].Pos() >= list[i].Pos() {
			continue // a request from outside the function may be shared
		}
		t := s.Info.TypeOf(name)
		if t.String() == "*net/http.Request" {
			return name.Name + `.Header.Set("Idempotency-Key", %s+%s)`
		}
		for method := range types.NewMethodSet(t).Methods() {
			fn := method.Obj()
			if fn.Pkg() == nil {
				continue
			}
			if o, _ := catalog.FindRetryOption(fn.Pkg().Path(), fn.Name()); o.Purpose == catalog.IdempotencyKey {
				return name.Name + "." + fn.Name() + "(%s + %s)"
			}
		}
	}
	return ""
}

// ordinal returns the number of calls in the function up to and including the site.
func ordinal(s *edit.Site) int {
	count := 0
	for n := range ast.Preorder(s.Body()) {
		if _, ok := n.(*ast.CallExpr); ok && n.Pos() <= s.Call.Pos() {
			count++
		}
	}
	return count
}
