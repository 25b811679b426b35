package missinginbox

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/fix"
)

// A messageID is the ID of the message that a variable holds.
type messageID struct {
	message *types.Var
	entry   catalog.MessageType
	// fields are the expressions that form the ID, and last is the type of the last.
	fields []string
	last   types.Type
}

// findMessageID returns the ID that is available before the statements in rest. An
// ID from the settings is preferred to one from a library's metadata.
func findMessageID(s *fix.Site, rest []ast.Stmt) (*messageID, []finding.Fix) {
	var declared, builtin []*messageID
	for _, v := range s.Vars(rest[0].Pos()) {
		switch entry, ok := s.MessageType(v.Type()); {
		case !ok:
		case entry.Library == "":
			declared = append(declared, &messageID{message: v, entry: entry})
		case v.Kind() == types.ParamVar: // A local variable may hold an outgoing message.
			builtin = append(builtin, &messageID{message: v, entry: entry})
		}
	}
	found := declared
	if len(found) == 0 {
		found = builtin
	}
	if len(found) == 0 {
		return nil, fix.Decline("no message with a known ID is in scope", idHint(s))
	}
	id := found[0]
	if len(found) > 1 {
		return nil, fix.Decline("both "+id.message.Name()+" and "+found[1].message.Name()+" have a message ID", "")
	}
	if isDecodedIn(s, rest, id.message) {
		return nil, fix.Decline(id.message.Name()+" is assigned after the transaction is first used", "decode the message before the transaction")
	}
	for _, path := range id.entry.ID {
		id.last = id.message.Type()
		for name := range strings.SplitSeq(path, ".") {
			obj, _, _ := types.LookupFieldOrMethod(id.last, true, s.Types, name)
			field, ok := obj.(*types.Var)
			if !ok {
				return nil, fix.Decline(id.entry.Name+" has no accessible field "+path, "correct the id at "+id.entry.Source)
			}
			id.last = field.Type()
		}
		if zeroOf(id.last) == "" && !isArray(id.last) {
			return nil, fix.Decline(id.entry.Name+"."+path+" is not a string, an integer or a UUID", "correct the id at "+id.entry.Source)
		}
		id.fields = append(id.fields, id.message.Name()+"."+path)
	}
	return id, nil
}

// isDecodedIn reports whether the statements assign v or take its address.
func isDecodedIn(s *fix.Site, list []ast.Stmt, v *types.Var) bool {
	for n := range ast.Preorder(s.Body()) {
		if id, ok := n.(*ast.Ident); ok && s.Info.Uses[id] == v {
			return !s.Keeps(list, id)
		}
	}
	return false
}

// idHint returns the settings to fill in, naming the struct that the write reads.
func idHint(s *fix.Site) string {
	for _, v := range s.Vars(s.Call.Pos()) {
		name := fix.NameOf(v.Type())
		if name == nil || name.Pkg() == nil || v.Kind() == types.RecvVar || s.Program.Catalog().HasPackage(name.Pkg().Path()) {
			continue
		}
		_, isStruct := name.Type().Underlying().(*types.Struct)
		if isStruct && slices.ContainsFunc(s.Call.Args, func(arg ast.Expr) bool { return s.UsedBehind(arg, v, arg.Pos()) }) {
			return fmt.Sprintf("name the field that is unique to each message in .deliverylint.yml: `messages: {%s.%s: {id: <field>}}`", name.Pkg().Path(), name.Name())
		}
	}
	return "pass the message to this function and name its ID in .deliverylint.yml: `messages: {<import/path.Type>: {id: <field>}}`"
}

// expr returns the ID as an expression of type string.
func (id *messageID) expr(e *fix.Edits) string {
	switch {
	case len(id.fields) > 1:
		return fmt.Sprintf("%s.Sprintf(%q, %s)", e.Import("fmt"), strings.Repeat("/%v", len(id.fields))[1:], strings.Join(id.fields, ", "))
	case types.Identical(id.last, types.Typ[types.String]):
		return id.fields[0]
	}
	return e.Import("fmt") + ".Sprint(" + id.fields[0] + ")"
}

// isSet returns the condition that the producer has set the ID, or "" for an ID of
// several fields.
func (id *messageID) isSet() string {
	switch {
	case len(id.fields) > 1:
		return ""
	case isArray(id.last):
		return id.fields[0] + " != (" + id.last.Underlying().String() + "{})"
	}
	return id.fields[0] + " != " + zeroOf(id.last)
}

func isArray(t types.Type) bool {
	_, ok := t.Underlying().(*types.Array)
	return ok
}

// zeroOf returns the zero value of a string or integer type, or "" for other types.
func zeroOf(t types.Type) string {
	switch b, ok := t.Underlying().(*types.Basic); {
	case ok && b.Info()&types.IsString != 0:
		return `""`
	case ok && b.Info()&types.IsInteger != 0:
		return "0"
	}
	return ""
}
