package fix

import (
	"go/token"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/query/outboxes"
)

// Func returns the function or method of an outbox writer, or nil if p cannot see it.
func (p *Package) Func(w outboxes.Writer) *types.Func {
	if p.isHidden(w.Package) {
		return nil // the outbox of another service
	}
	if w.Type == "" {
		fn, _ := p.Lookup(w.Package, w.Name).(*types.Func)
		return fn
	}
	name, ok := p.Lookup(w.Package, strings.TrimPrefix(w.Type, "*")).(*types.TypeName)
	if !ok {
		return nil
	}
	member, _, _ := types.LookupFieldOrMethod(types.NewPointer(name.Type()), false, name.Pkg(), w.Name)
	fn, _ := member.(*types.Func)
	return fn
}

// Between replaces the text between two positions.
func (e *Edits) Between(from, to token.Pos, text string) {
	e.add(e.file.offset(from), e.file.offset(to), text)
}

// Spoil marks the edits as impossible, so that no fix is offered.
func (e *Edits) Spoil() { e.invalid = true }
