package facts

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// An Operand is the source text of an expression and its type.
type Operand struct {
	Text string
	Type types.Type
}

// MessageType returns the catalog's entry for t or the type that t points to.
func MessageType(p *edit.Package, t types.Type) (catalog.MessageType, bool) {
	name := edit.NameOf(t)
	if name == nil || name.Pkg() == nil {
		return catalog.MessageType{}, false
	}
	return Of(p).Catalog().MessageType(name.Pkg().Path(), name.Name())
}

// Select returns the value at a path such as Meta.ID in v. Each element is a field or
// a getter. It reports false if the package cannot access one.
func Select(p *edit.Package, v *types.Var, path string) (Operand, bool) {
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

// MessageCandidate returns the name of a struct type of the user that may be the message at the
// call, for use in a hint. It prefers a parameter that seems to have the field, and returns "" if there is none.
func MessageCandidate(s *edit.Site, field MessageField) string {
	passed := ""
	var operands []ast.Expr
	if s.Call != nil {
		operands = s.Call.Args
	} else if assign, ok := s.Around[0].(*ast.AssignStmt); ok {
		operands = assign.Rhs
	}
	for _, v := range s.Vars(s.Around[0].Pos()) {
		name := edit.TypeName(v.Type())
		switch {
		case !mayBeMessage(s, v):
		case v.Kind() == types.ParamVar && slices.ContainsFunc(edit.FieldsOf(v.Type()), field.IsLikely):
			return name
		case slices.ContainsFunc(operands, func(arg ast.Expr) bool { return s.UsedBehind(arg, v, arg.Pos()) }):
			passed = cmp.Or(passed, name)
		}
	}
	return passed
}

// mayBeMessage reports whether v holds a struct of the user that is not read from a store. A claim
// of the ID of a row would drop all but the first message for that row.
func mayBeMessage(s *edit.Site, v *types.Var) bool {
	name := edit.NameOf(v.Type())
	if name == nil || name.Pkg() == nil || v.Kind() == types.RecvVar || ssax.StructOf(v.Type()) == nil {
		return false
	}
	isRead := func(o Origin) bool { return o.Expr != nil && EffectsOf(o.Pkg, o.Expr).Any(ReadsStore) }
	isOfLibrary := name.Pkg().Path() == "time" || Of(s.Package).Catalog().HasPackage(name.Pkg().Path())
	values := Assignments(s.Module, v)
	return !isOfLibrary && (v.Kind() == types.ParamVar || len(values) == 0 || !isRead(values[0]))
}

// A MessageField is a field of a message that the settings can declare.
type MessageField struct {
	key, meaning, caveat string
	fits                 func(types.Type) bool
	// names suggest such a field.
	names []*heuristic.Rule
	// required, if not nil, matches the name of every other field that is worth offering.
	required *heuristic.Rule
	// only returns the candidate that an unsafe fix may assume, or nil.
	only func(s *edit.Site, f MessageField, typeName string, candidates []fieldPath) *fieldPath
}

// The fields.
var (
	MessageVersion = MessageField{
		key: "version", meaning: "orders the changes of a row",
		caveat: "The producer must set it, and it must grow with each change. If no field does, have the producer add one.",
		fits:   func(t types.Type) bool { return isBasic(t, types.IsInteger) || edit.IsTime(t) },
		names:  []*heuristic.Rule{heuristic.VersionColumn, heuristic.EventTimeField},
		only:   onlyVersion,
	}
	MessageTime = MessageField{
		key: "time", meaning: "holds the time of the event",
		caveat: "If the producer sets no such field, have it add one.",
		fits:   edit.IsTime,
		names:  []*heuristic.Rule{heuristic.VersionColumn, heuristic.EventTimeField},
		only:   onlyVersion,
	}
)

// IsLikely reports whether the type and the name of v suggest that it is the field.
func (f MessageField) IsLikely(v *types.Var) bool {
	return f.fits(v.Type()) && slices.ContainsFunc(f.names, func(r *heuristic.Rule) bool { return r.Matches(v.Name()) })
}

// A fieldPath is a field of a message, or of a struct in it.
type fieldPath struct {
	*types.Var
	path string
}

// candidates returns those of the fields that could be declared as f, the likely ones first.
// Of the fields of a nested struct, such as an envelope, only the likely ones count.
func (f MessageField) candidates(fields []*types.Var) []fieldPath {
	var likely, others []fieldPath
	for _, v := range fields {
		nested, isStruct := v.Type().Underlying().(*types.Struct)
		switch {
		case f.IsLikely(v):
			likely = append(likely, fieldPath{v, v.Name()})
		case !v.Exported():
		case f.fits(v.Type()):
			if f.required == nil || f.required.Matches(v.Name()) {
				others = append(others, fieldPath{v, v.Name()})
			}
		case isStruct:
			for inner := range nested.Fields() {
				if inner.Exported() && f.IsLikely(inner) {
					likely = append(likely, fieldPath{inner, v.Name() + "." + inner.Name()})
				}
			}
		}
	}
	return append(likely, others...)
}

func isBasic(t types.Type, kinds types.BasicInfo) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Info()&kinds != 0
}

// maxCandidates is the number of fields that advice lists.
const maxCandidates = 6

// RequireField declines because a field of a message is not declared. typeName is the
// qualified name of the type that may be the message, or "". The next step names the
// setting only if that type has a field that could be declared.
func RequireField(s *edit.Site, reason, typeName string, field MessageField) []finding.Fix {
	candidates := field.candidates(fieldsOf(s.Package, typeName))
	if len(candidates) == 0 {
		return fix.Decline(reason, "")
	}
	only := field.only(s, field, typeName, candidates)
	if only != nil {
		candidates = slices.Insert(slices.DeleteFunc(candidates, func(c fieldPath) bool { return c == *only }), 0, *only)
	}
	fact := &finding.Fact{
		What:    "the field that " + field.meaning,
		Section: "messages", Key: typeName, Value: "{" + field.key + ": <field>}", Caveat: field.caveat,
	}
	var results []finding.Fix
	tried := map[string]bool{}
	for i, v := range candidates {
		if len(fact.Candidates) < maxCandidates {
			fact.Candidates = append(fact.Candidates, v.path)
		}
		// Fields of one type behave alike, so the first stands for all.
		if tried[v.Type().String()] {
			continue
		}
		tried[v.Type().String()] = true
		need := finding.Prerequisite{Fact: fact, Settings: fmt.Sprintf("messages: {%q: {%s: %q}}", typeName, field.key, v.path), Likely: field.IsLikely(v.Var)}
		if i == 0 && only != nil {
			need.Assumption = heuristic.Unqualified(typeName) + "." + v.path + " " + field.meaning
		}
		results = append(results, fix.Require(reason, fact.Next(), need)...)
	}
	return results
}

// fieldsOf returns the fields of the struct type with a qualified name.
func fieldsOf(p *edit.Package, typeName string) []*types.Var {
	dot := strings.LastIndexByte(typeName, '.')
	if dot < 0 {
		return nil
	}
	if obj := p.Lookup(typeName[:dot], typeName[dot+1:]); obj != nil {
		return edit.FieldsOf(obj.Type())
	}
	return nil
}
