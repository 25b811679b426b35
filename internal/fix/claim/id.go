package claim

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/fix"
)

// A messageID is the ID of the message that a variable holds.
type messageID struct {
	message *types.Var
	parts   []fix.Operand
	// declared reports whether the settings vouch for the ID.
	declared bool
}

// findID returns the ID that is in scope at s, or nil. It prefers the key of the code's own
// duplicate check, then an ID from the settings, then one from a library's metadata.
func findID(s *fix.Site, key []ast.Expr) (*messageID, []finding.Fix) {
	if id := keyID(s, key); id != nil {
		return id, nil
	}
	var found, builtin []*types.Var
	for _, v := range s.Vars(s.Call.Pos()) {
		switch entry, _ := s.MessageType(v.Type()); {
		case len(entry.ID) == 0 || mayBeOutgoing(s, v):
		case entry.Library == "":
			found = append(found, v)
		default:
			builtin = append(builtin, v)
		}
	}
	if len(found) == 0 {
		found = builtin
	}
	switch {
	case len(found) == 0:
		return nil, nil
	case len(found) > 1:
		return nil, fix.Decline("both "+found[0].Name()+" and "+found[1].Name()+" have a message ID", "")
	}
	entry, _ := s.MessageType(found[0].Type())
	id := &messageID{message: found[0], declared: entry.Library == ""}
	for _, path := range entry.ID {
		part, ok := s.Select(id.message, path)
		if !ok {
			return nil, fix.Decline(entry.Name+" has no accessible field "+path, "correct the id at "+entry.Source)
		}
		if zeroOf(part.Type) == "" {
			return nil, fix.Decline(entry.Name+"."+path+" is not a string, an integer or a UUID", "correct the id at "+entry.Source)
		}
		id.parts = append(id.parts, part)
	}
	return id, nil
}

// keyID returns the ID made of key, or nil unless all its parts are variables or fields.
// The variable that is declared last stands for the message.
func keyID(s *fix.Site, key []ast.Expr) *messageID {
	id := &messageID{}
	for _, x := range key {
		v, ok := s.Info.Uses[fix.Root(x)].(*types.Var)
		if !ok || !declares(s.Function(), v) || zeroOf(s.Info.TypeOf(x)) == "" {
			return nil
		}
		if id.message == nil || v.Pos() > id.message.Pos() {
			id.message = v
		}
		id.parts = append(id.parts, fix.Operand{Text: s.Source(x), Type: s.Info.TypeOf(x)})
	}
	if id.message == nil {
		return nil
	}
	return id
}

// mayBeOutgoing reports whether the function builds the message in v. Receiving and
// decoding can fail, so a call with one result is taken to be a constructor.
func mayBeOutgoing(s *fix.Site, v *types.Var) bool {
	x := initializer(s, v)
	if address, ok := x.(*ast.UnaryExpr); ok && address.Op == token.AND {
		x = address.X
	}
	switch x := x.(type) {
	case *ast.CompositeLit:
		return len(x.Elts) > 0
	case *ast.CallExpr:
		_, mayFail := s.Info.TypeOf(x).(*types.Tuple)
		return !mayFail && !s.Info.Types[x.Fun].IsBuiltin()
	}
	return false
}

// initializer returns the right side of the := that declares v, or nil.
func initializer(s *fix.Site, v *types.Var) ast.Expr {
	for n := range ast.Preorder(s.Around[len(s.Around)-2]) {
		if assign, ok := n.(*ast.AssignStmt); ok {
			if i := slices.IndexFunc(assign.Lhs, func(x ast.Expr) bool { return x.Pos() == v.Pos() }); i >= 0 {
				return assign.Rhs[min(i, len(assign.Rhs)-1)]
			}
		}
	}
	return nil
}

// checkReady declines if the statements declare, assign or decode the message.
func (id *messageID) checkReady(s *fix.Site, list []ast.Stmt) []finding.Fix {
	for _, stmt := range list {
		decodes := (fix.Mentions(stmt, "Unmarshal") || fix.Mentions(stmt, "Decode")) && id.message.Kind() != types.ParamVar && s.UsedBehind(stmt, id.message, stmt.Pos())
		if decodes || slices.Contains(outputs(s, stmt), types.Object(id.message)) {
			return fix.Decline(id.message.Name()+" is assigned after the transaction is first used", "decode the message before the transaction")
		}
	}
	return nil
}

func (id *messageID) String() string {
	var texts []string
	for _, part := range id.parts {
		texts = append(texts, part.Text)
	}
	return strings.Join(texts, ", ")
}

func (id *messageID) assumptions() []string {
	if id.declared {
		return nil
	}
	return []string{"no two messages have the same " + id.String()}
}

// expr returns the ID as an expression of type string. A single value is converted by
// format, or by fmt.Sprint if that is nil.
func (id *messageID) expr(e *fix.Edits, format types.Object) string {
	switch {
	case len(id.parts) > 1:
		var verbs []string
		for i, part := range id.parts {
			// Quoting all strings but the first keeps "a/b", "c" apart from "a", "b/c".
			if i > 0 && zeroOf(part.Type) == `""` {
				verbs = append(verbs, "%q")
			} else {
				verbs = append(verbs, "%v")
			}
		}
		return fmt.Sprintf("%s.Sprintf(%q, %s)", e.Import("fmt"), strings.Join(verbs, "/"), id)
	case types.Identical(id.parts[0].Type, types.Typ[types.String]):
		return id.String()
	case format != nil:
		return e.Qualified(format) + "(" + id.String() + ")"
	}
	return e.Import("fmt") + ".Sprint(" + id.String() + ")"
}

// isSet returns the condition that the producer has set the ID, or "" for an ID of
// several parts.
func (id *messageID) isSet() string {
	if len(id.parts) > 1 {
		return ""
	}
	return id.String() + " != " + zeroOf(id.parts[0].Type)
}

// zeroOf returns the zero value of a string, integer or array type, or "" for others.
func zeroOf(t types.Type) string {
	switch t := t.Underlying().(type) {
	case *types.Array:
		return "(" + t.String() + "{})"
	case *types.Basic:
		if t.Info()&types.IsString != 0 {
			return `""`
		}
		if t.Info()&types.IsInteger != 0 {
			return "0"
		}
	}
	return ""
}

// maxConsumerName is the width of the consumer column in the scaffolded inbox.
const maxConsumerName = 128

// consumerName returns a name that is unique to the site's function: its full name,
// with a number for a function literal. The fix writes it as a string literal, so
// renaming the function later does not reset the inbox.
func consumerName(s *fix.Site, suffix string) string {
	scope, name := ast.Node(s.Syntax), s.Types.Path()+"."+filepath.Base(s.Name)
	for _, n := range s.Around {
		if decl, ok := n.(*ast.FuncDecl); ok && decl.Name.Name != "init" {
			scope, name = decl, strings.NewReplacer("(", "", ")", "", "*", "").Replace(s.Info.Defs[decl.Name].(*types.Func).FullName())
		}
	}
	literals := 0
	for n := range ast.Preorder(scope) {
		if _, ok := n.(*ast.FuncLit); ok {
			if literals++; n == s.Function() {
				name += ".func" + strconv.Itoa(literals)
			}
		}
	}
	name += suffix
	// An earlier fix may have used the name for code that has been renamed since.
	for candidate, i := name, 2; ; candidate, i = name+"-"+strconv.Itoa(i), i+1 {
		if len(candidate) > maxConsumerName {
			sum := sha256.Sum256([]byte(candidate))
			prefix := fmt.Sprintf("%x-", sum[:6])
			candidate = prefix + strings.ToValidUTF8(candidate[len(candidate)-maxConsumerName+len(prefix):], "")
		}
		if !hasLiteral(s.Package, strconv.Quote(candidate)) {
			return candidate
		}
	}
}

func hasLiteral(p *fix.Package, text string) bool {
	for _, file := range p.Files {
		for n := range ast.Preorder(file) {
			if lit, ok := n.(*ast.BasicLit); ok && lit.Value == text {
				return true
			}
		}
	}
	return false
}
