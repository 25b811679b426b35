package facts

import (
	"go/ast"
	"go/types"
	"iter"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file finds the field that orders the messages for a row, and the evidence for it.

// A Version is a field of a message that may order the changes of a row.
type Version struct {
	// Operand is the field as the function that has the message spells it.
	Operand
	// Message is the qualified name of the message's type, and Path that of the field in it.
	Message, Path string
	// InScope reports whether the function that makes the write has the value. If it gets that in a
	// parameter, Operand is the parameter.
	InScope bool
	// At is the call, on the way to the write, in the function that has the message.
	At *edit.Site
	// Declared reports whether the settings or the catalog name the field, and IsDeclaredTime whether
	// as the time of the event, which may be a number of seconds.
	Declared, IsDeclaredTime bool
	// Doubt says why a field that is not declared may not order the messages. It is "" for the only
	// ordering field of a message.
	Doubt string
	// IsOfRow reports whether the message is about the one row that is written. The version of an
	// order says nothing about the row of its customer.
	IsOfRow bool
}

// Name returns a name such as OrderUpdated.Version.
func (v Version) Name() string { return heuristic.Unqualified(v.Message) + "." + v.Path }

// CoarseSender returns the sender of the message of f, if the times of its events do not order them.
// versions, the candidates of that message, show the sender of an event that a queue has relayed.
func CoarseSender(f *finding.Finding, versions ...Version) (catalog.Sender, bool) {
	if f.Sender != nil && f.Sender.HasCoarseTime {
		return *f.Sender, true
	}
	for _, v := range versions {
		if sender := catalog.SenderOf(catalog.BrokerOfEnvelope(v.Message, nil)); sender.HasCoarseTime {
			return sender, true
		}
	}
	return catalog.Sender{}, false
}

// IsOrdered reports whether t is an integer or a time.Time.
func IsOrdered(t types.Type) bool { return isBasic(t, types.IsInteger) || edit.IsTime(t) }

func isOrderingName(name string) bool {
	return heuristic.VersionColumn.Matches(name) || heuristic.EventTimeField.Matches(name)
}

func isOrderingField(_ types.Type, name string) bool { return isOrderingName(name) }

// Versions returns the declared version and time of the message that leads to w, or else the fields
// that may be one, best first. It looks at the nearest function that has any.
func (w *RowWrite) Versions() []Version {
	if versions := w.versionsNamed(isOrderingField); versions != nil {
		return versions
	}
	return w.versionsNamed(func(message types.Type, name string) bool {
		if verb, ok := strings.CutSuffix(name, "At"); ok && strings.HasSuffix(edit.TypeName(message), verb) {
			return true // RoomInspected.InspectedAt
		}
		return heuristic.CreationTimeField.Matches(name) && !w.Changes(name) // a stored one is the age of the row
	})
}

func (w *RowWrite) versionsNamed(isCandidate func(message types.Type, name string) bool) []Version {
	versions := w.versionsAt(w.Site, isCandidate)
	for _, c := range slices.Backward(w.own[0].chain.Path) {
		if len(versions) > 0 {
			break
		}
		if s := w.Site.CallAt(c.Node.Pos.Start()); s != nil && s.Body() != nil {
			versions = w.versionsAt(s, isCandidate)
			// Another caller may pass the version of something else.
			isOnlyCaller := !slices.ContainsFunc(w.own, func(x tableWrite) bool { return !slices.Contains(x.chain.Path, c) })
			for i := range versions {
				versions[i].IsOfRow = versions[i].IsOfRow && isOnlyCaller
				if param := w.parameterFor(versions[i].Text, c); param != "" {
					versions[i].Text, versions[i].InScope = param, true
				}
			}
		}
	}
	return versions
}

// parameterFor returns the parameter in which the function of w gets the argument text of the call from,
// or "". Each handler must reach w by the same calls from there on, and each call must pass the value on unchanged.
func (w *RowWrite) parameterFor(text string, from ir.Call) string {
	below := func(x tableWrite) []ir.Call { return x.chain.Path[max(slices.Index(x.chain.Path, from), 0):] }
	path := below(w.own[0])
	if len(w.shared) > 0 || w.Shared || slices.ContainsFunc(w.own, func(x tableWrite) bool { return !slices.Equal(below(x), path) }) {
		return ""
	}
	caller := w.Site.CallAt(from.Node.Pos.Start())
	for _, c := range path[1:] {
		if c.Func.Synthetic {
			continue
		}
		callee := w.Site.CallAt(c.Node.Pos.Start())
		if callee == nil || !edit.Is[*ast.FuncDecl](callee.Function()) {
			return ""
		}
		sig := callee.Signature()
		i := slices.IndexFunc(caller.Call.Args, func(arg ast.Expr) bool { return caller.Source(arg) == text })
		if i < 0 || sig.Variadic() || sig.Params().Len() != len(caller.Call.Args) {
			return ""
		}
		param := sig.Params().At(i)
		hasSameType := types.Identical(param.Type(), caller.Info.TypeOf(caller.Call.Args[i]))
		isChanged := edit.Contains(callee.Body(), func(id *ast.Ident) bool { return callee.Var(id) == param && !callee.Keeps(callee.Body().List, id) })
		if !hasSameType || isChanged || callee.Object(param.Name(), callee.Call.Pos()) != param {
			return ""
		}
		if callee.Function() == w.Site.Function() {
			return param.Name()
		}
		caller, text = callee, param.Name()
	}
	return ""
}

func (w *RowWrite) versionsAt(s *edit.Site, isCandidate func(message types.Type, name string) bool) (versions []Version) {
	if s.IsBySqlc() { // its parameters are not a message
		return nil
	}
	add := func(v *types.Var, version Version) {
		if x, ok := Select(s.Package, v, version.Path); ok && IsOrdered(x.Type) {
			version.Operand, version.Message, version.At = x, edit.TypeName(v.Type()), s
			version.InScope, version.IsOfRow = s == w.Site, w.own != nil && w.isSubjectOf(s, v)
			versions = append(versions, version)
		}
	}
	messages := Messages(s)
	for _, v := range s.Vars(s.Around[0].Pos()) {
		if entry, _ := MessageType(s.Package, v.Type()); entry.Library != "" || mayBeMessage(s, v) {
			add(v, Version{Path: entry.Version, Declared: true})
			add(v, Version{Path: entry.Time, Declared: true, IsDeclaredTime: true})
		}
	}
	if len(versions) > 0 {
		return versions
	}
	count := 0
	for _, v := range messages {
		for path, field := range nestedFields(v.Type()) {
			if !isCandidate(v.Type(), field.Name()) {
				continue
			}
			if count++; IsOrdered(field.Type()) && !isConstantField(s, field) {
				add(v, Version{Path: path, Doubt: w.doubtAbout(s, v.Type(), field)})
			}
		}
	}
	for i := range versions {
		if count > 1 {
			versions[i].Doubt = "the message has several fields that could order it"
		}
	}
	// A counter is exact, while clocks differ.
	slices.SortStableFunc(versions, func(a, b Version) int { return ir.Btoi(edit.IsTime(a.Type)) - ir.Btoi(edit.IsTime(b.Type)) })
	return versions
}

// nestedFields yields the fields of a message and of the structs in it, with their paths.
func nestedFields(message types.Type) iter.Seq2[string, *types.Var] {
	return func(yield func(string, *types.Var) bool) {
		for _, outer := range edit.FieldsOf(message) {
			prefix, fields := "", []*types.Var{outer}
			if inner, ok := outer.Type().Underlying().(*types.Struct); ok && !isOrderingName(outer.Name()) && !edit.IsTime(outer.Type()) {
				prefix, fields = outer.Name()+".", slices.Collect(inner.Fields())
			}
			for _, field := range fields {
				if !yield(prefix+field.Name(), field) {
					return
				}
			}
		}
	}
}

// isConstantField reports whether a field is empty in every message, or names the message's format:
// the module sets it only to constants, or tests it for one other than zero.
func isConstantField(s *edit.Site, field *types.Var) bool {
	values := origin.Assignments(s.Module, field)
	varies := func(o origin.Origin) bool { return o.Expr == nil || o.Pkg.Info.Types[o.Expr].Value == nil }
	if origin.IsNeverSet(s.Module, field) || isLeftOut(s, field) || len(values) > 0 && !slices.ContainsFunc(values, varies) {
		return true
	}
	isField := func(x ast.Expr) bool {
		sel, ok := x.(*ast.SelectorExpr)
		return ok && s.Info.Uses[sel.Sel] == field
	}
	testsFormat := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SwitchStmt:
			return isField(n.Tag)
		case *ast.IndexExpr:
			return isField(n.Index)
		case *ast.CallExpr: // such as isSupported(e.Version)
			isTest := types.Identical(s.Info.TypeOf(n), types.Typ[types.Bool])
			return isTest && !edit.IsTime(field.Type()) && slices.ContainsFunc(n.Args, isField)
		case *ast.BinaryExpr:
			value := s.Info.Types[n.Y].Value
			return isField(n.X) && value != nil && value.String() != "0"
		}
		return false
	}
	return slices.ContainsFunc(s.Files, func(f *ast.File) bool { return edit.Contains(f, testsFormat) })
}

// doubtAbout computes Version.Doubt for the only ordering field of a message.
func (w *RowWrite) doubtAbout(s *edit.Site, message types.Type, field *types.Var) string {
	name, fields := field.Name(), edit.FieldsOf(message)
	words, i := len(heuristic.Words(name)), slices.Index(fields, field)
	isEventTime := heuristic.EventTimeField.Matches(name) && words > 1 // Time and At also name the date of an appointment
	isOtherVerb := func(word string) bool {
		return heuristic.PastTenseWord.Matches(word) && !heuristic.EntityChange.Matches(word)
	}
	isSender := func(v *types.Var) bool { return heuristic.SenderField.Matches(v.Name()) }
	switch {
	case heuristic.CreationTimeField.Matches(name):
		return "it may be the age of the entity, and not the time of the event"
	case !isEventTime && !heuristic.RowVersionColumn.Matches(name): // AppVersion
		return "its name may mean something else"
	case i < 0, words > 2: // Supplier.Version, SupplierUpdatedAt
		return "it may describe only a part of the message"
	case heuristic.PositionColumn.Matches(name) && w.Changes(name):
		return "it may be the place of the row in a list"
	case !edit.IsTime(field.Type()) && w.Changes(name) && slices.ContainsFunc(heuristic.Words(heuristic.Unqualified(edit.TypeName(message))), isOtherVerb):
		return "it may name a release or a revision that is put in use, even an earlier one"
	case !edit.IsTime(field.Type()) && slices.ContainsFunc(fields, isSender):
		return "each sender may count for itself"
	case types.SizesFor("gc", "amd64").Sizeof(field.Type()) < 4:
		return "so small a counter may wrap around"
	case whyAbsent(s, message, field) != "":
		return "some messages may lack it"
	case slices.ContainsFunc(origin.Assignments(s.Module, field), isOfProcess):
		return "a process may set it from its own counter or clock"
	}
	return ""
}

// isOfProcess reports whether a version may be a counter in memory, which a restart resets, or a handler's default.
func isOfProcess(o origin.Origin) bool {
	if o.Expr == nil || o.Out {
		return false
	}
	if edit.IsTime(o.Pkg.Info.TypeOf(o.Expr)) {
		return ClockCall(o.Pkg, o.Expr) != nil && Of(o.Pkg).RunsInHandler(o.Pkg.Fset.Position(o.Expr.Pos()), o.Pkg.Fset.Position(o.Expr.End()))
	}
	return !edit.Plain(o.Expr) || o.Pkg.UsesVar(o.Expr, func(v *types.Var) bool { return v.Kind() == types.PackageVar || v.Kind() == types.RecvVar })
}

// isSubjectOf reports whether a message is about the one row that w changes: its name mentions no
// other entity, and each of its identifiers goes into the write. Those must also be no more
// than the row's key needs, or the row may be that of a parent.
func (w *RowWrite) isSubjectOf(s *edit.Site, message *types.Var) bool {
	stems := func(name string) []string { return slicex.Map(heuristic.Words(name), heuristic.EntityName) }
	name, table := stems(heuristic.Unqualified(edit.TypeName(message.Type()))), stems(w.Table)
	isOneOfMany := s.Innermost() != s.Function() && !edit.Declares(s.Innermost(), message)
	if len(name) == 0 || len(table) == 0 || isOneOfMany {
		return false
	}
	known := slices.Concat(table, stems(strings.Join(w.Sets, "_")))
	for _, word := range name[:len(name)-1] { // the last is a verb, or a word such as Event
		if !slices.Contains(known, word) && !strings.HasSuffix(word, "ed") {
			return false
		}
	}
	operands := s.Around[0]
	if s.Call == nil { // the key goes into the call that loads the row
		operands = s.Body()
	}
	isRowID := func(v *types.Var) bool {
		return heuristic.EntityName(subjectOf(v)) == table[len(table)-1] && subjectOf(v) != heuristic.Normalize(v.Name())
	}
	isRewritten := func(o origin.Origin) bool {
		return o.Expr != nil && !o.Out && o.Pkg.UsesVar(o.Expr, func(v *types.Var) bool { return edit.NameOf(v.Type()) == edit.NameOf(message.Type()) })
	}
	hasRowID, identifiers := slices.ContainsFunc(edit.FieldsOf(message.Type()), isRowID), 0
	for _, field := range nestedFields(message.Type()) {
		isUsed := s.UsedBehind(operands, field, operands.Pos())
		derivesKey := func(x ast.Expr) bool { // as from the ID of a variant that of its product
			call, isCall := x.(*ast.CallExpr)
			isComputed := isCall && len(call.Args) > 0 && !s.Info.Types[call.Fun].IsType() || edit.Is[*ast.IndexExpr](x) || edit.Is[*ast.SliceExpr](x)
			return isComputed && types.Identical(s.Info.TypeOf(x), field.Type()) && s.UsedBehind(x, field, x.Pos())
		}
		switch {
		case !heuristic.IdentifierColumn.Matches(strings.ToLower(field.Name())), isOrderingName(field.Name()):
		case edit.Contains(operands, derivesKey), slices.ContainsFunc(origin.Assignments(s.Module, field), isRewritten):
			return false
		case isUsed:
			identifiers++
		case heuristic.UniqueMessageField.Matches(field.Name()):
		case hasRowID && heuristic.PrimaryKeyColumn.Matches(field.Name()): // it is that of the message
		default:
			return false
		}
	}
	width := w.keyWidth()
	return width > 0 && identifiers <= width
}

// keyWidth returns the number of columns by which w selects its row, or 0 if it may change several rows.
func (w *RowWrite) keyWidth() int {
	s := w.own[0].effect.Statement
	if s == nil {
		return 1
	}
	columns := slices.Clone(s.ConflictColumns)
	for _, c := range s.Compared {
		if c.Op == "=" && c.From == sqltext.FromParam && c.Bypass == sqltext.NoBypass {
			columns = append(columns, c.Name)
		}
	}
	isCovered := func(key []string) bool {
		return !slices.ContainsFunc(key, func(column string) bool { return !slices.Contains(columns, column) })
	}
	if t := w.Schema(); t != nil && !slices.ContainsFunc(t.Keys, isCovered) {
		return 0
	}
	return len(columns)
}
