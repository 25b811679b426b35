package fix

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// An Operand is the source text of an expression and its type.
type Operand struct {
	Text string
	Type types.Type
}

// MessageType returns the catalog's entry for t or the type that t points to.
func (p *Package) MessageType(t types.Type) (catalog.MessageType, bool) {
	name := NameOf(t)
	if name == nil || name.Pkg() == nil {
		return catalog.MessageType{}, false
	}
	return p.Program.Catalog().MessageType(name.Pkg().Path(), name.Name())
}

// Select returns the value at a path such as Meta.ID in v. Each element is a field or
// a getter. It reports false if the package cannot access one.
func (p *Package) Select(v *types.Var, path string) (Operand, bool) {
	x := Operand{v.Name(), v.Type()}
	for name := range strings.SplitSeq(path, ".") {
		switch obj, _, _ := types.LookupFieldOrMethod(x.Type, true, p.Types, name); obj := obj.(type) {
		case *types.Var:
			x = Operand{x.Text + "." + name, obj.Type()}
		case *types.Func:
			sig := obj.Signature()
			if sig.Params().Len() != 0 || sig.Results().Len() != 1 {
				return x, false
			}
			x = Operand{x.Text + "." + name + "()", sig.Results().At(0).Type()}
		default:
			return x, false
		}
	}
	return x, true
}

// MessageCandidate returns the name of a struct type of the user that the arguments of
// the call read, for use in a hint. It returns "" if there is none.
func (s *Site) MessageCandidate() string {
	for _, v := range s.Vars(s.Call.Pos()) {
		name := NameOf(v.Type())
		if name == nil || name.Pkg() == nil || v.Kind() == types.RecvVar || name.Pkg().Path() == "time" || s.Program.Catalog().HasPackage(name.Pkg().Path()) {
			continue
		}
		_, isStruct := name.Type().Underlying().(*types.Struct)
		if isStruct && slices.ContainsFunc(s.Call.Args, func(arg ast.Expr) bool { return s.UsedBehind(arg, v, arg.Pos()) }) {
			return name.Pkg().Path() + "." + name.Name()
		}
	}
	return ""
}

// MessageHint returns the step that declares a field of a message type, which may be "".
func MessageHint(typeName, key, meaning string) string {
	prefix := ""
	if typeName == "" {
		prefix, typeName = "pass the message to this function, and ", "<import/path.Type>"
	}
	return fmt.Sprintf("%sname the field that %s in .deliverylint.yml: `messages: {%s: {%s: <field>}}`", prefix, meaning, typeName, key)
}
