package fix

import (
	"go/token"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/query/outboxes"
)

// Func is the declared function or method; nil if the package doesn't know it.
func (p *Package) Func(w outboxes.Writer) *types.Func {
	pkg := p.known(w.Package)
	if w.Package == p.Types.Path() {
		pkg = p.Types
	}
	if pkg == nil {
		return nil
	}
	obj := pkg.Scope().Lookup(strings.TrimPrefix(w.Type, "*"))
	if w.Type == "" {
		fn, _ := pkg.Scope().Lookup(w.Name).(*types.Func)
		return fn
	}
	name, ok := obj.(*types.TypeName)
	if !ok {
		return nil
	}
	member, _, _ := types.LookupFieldOrMethod(types.NewPointer(name.Type()), false, pkg, w.Name)
	fn, _ := member.(*types.Func)
	return fn
}

// Between puts text in the place of what is from one position to another.
func (e *Edits) Between(from, to token.Pos, text string) {
	e.add(e.file.offset(from), e.file.offset(to), text)
}

// Spoil says that the fix can't be made.
func (e *Edits) Spoil() { e.wrong = true }
