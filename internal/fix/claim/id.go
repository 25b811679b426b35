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

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A messageID is the ID of the message that a variable holds.
type messageID struct {
	message *types.Var
	parts   []facts.Operand
	source  idSource
	// isFromBroker reports whether each publish gets a new ID.
	isFromBroker bool
	// getter is a call that can fail, or "". The parts refer to its result as metadataVar.
	getter string
	// pointers must not be nil when the parts are read.
	pointers []string
	// header takes the place of the parts if the message has it. It may be nil.
	header *idHeader
}

const metadataVar = "meta"

// An idSource says how an ID is known.
type idSource uint8

const (
	ownCheck idSource = iota
	settings
	library
)

// findID returns the ID that is in scope at s, or nil. It prefers the key of the code's own
// duplicate check, then an ID from the settings, then the producer's in a header, and only
// then the one that the broker assigns.
func findID(s *edit.Site, key []ast.Expr) (*messageID, []finding.Fix) {
	if id := keyID(s, key); id != nil {
		return id, nil
	}
	var found, builtin []*types.Var
	for _, v := range s.Vars(s.Call.Pos()) {
		switch entry, _ := facts.MessageType(s.Package, v.Type()); {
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
	entry, _ := facts.MessageType(s.Package, found[0].Type())
	if producer, ok := facts.Of(s.Package).ProducerWithoutID(entry); ok {
		at := fmt.Sprintf("%s:%d", filepath.Base(producer.Filename), producer.Line)
		return nil, fix.Decline("the producer ("+at+") never sets "+entry.ID[0]+", so an inbox would recognize no duplicate",
			"set "+entry.ID[0]+" at "+at+" to a value that is unique to each message")
	}
	id := &messageID{message: found[0], source: library, header: findIDHeader(s, found[0], entry.IDHeader)}
	id.isFromBroker = entry.IDHeader != "" // the catalog names a header only in place of such an ID
	if entry.Library == "" {
		id.source = settings
	}
	for _, path := range entry.ID {
		part, ok := id.selectPart(s, path)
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

// HasDeclaredID reports whether a message whose ID the settings declare is in scope at s,
// and s does not merely dispatch it.
func HasDeclaredID(s *edit.Site) bool {
	id, _ := findID(s, nil)
	return id != nil && id.source == settings && !dispatches(s, id)
}

// selectPart returns the value at a path in the message. The path may start with a getter
// that can fail, and end in a pointer.
func (id *messageID) selectPart(s *edit.Site, path string) (facts.Operand, bool) {
	from := id.message
	name, rest, _ := strings.Cut(path, ".")
	obj, _, _ := types.LookupFieldOrMethod(from.Type(), true, s.Types, name)
	if fn, ok := obj.(*types.Func); ok && fn.Signature().Results().Len() == 2 {
		getter, result := from.Name()+"."+name+"()", fn.Signature().Results().At(0).Type()
		if id.getter != "" && id.getter != getter {
			return facts.Operand{}, false
		}
		if _, isPointer := result.(*types.Pointer); isPointer && id.getter == "" {
			id.pointers = append(id.pointers, metadataVar)
		}
		id.getter, from, path = getter, types.NewVar(token.NoPos, s.Types, metadataVar, result), rest
	}
	part, ok := facts.Select(s.Package, from, path)
	if pointer, isPointer := part.Type.(*types.Pointer); isPointer {
		id.pointers = append(id.pointers, part.Text)
		part = facts.Operand{Text: "*" + part.Text, Type: pointer.Elem()}
	}
	return part, ok
}

// decodedType returns the name of a struct type of the module that the function fills
// through a pointer before it uses a store, or "". It serves as a hint.
func decodedType(s *edit.Site) string {
	for _, stmt := range s.Body().List {
		if facts.EffectsOf(s.Package, stmt).Any(facts.ReadsStore | facts.WritesStore) {
			break
		}
		for _, v := range outputs(s, stmt) {
			name := edit.NameOf(v.Type())
			_, isStruct := v.Type().Underlying().(*types.Struct)
			if isStruct && name != nil && s.Module.Declares(name) && isFilled(s.Module, v) {
				return name.Pkg().Path() + "." + name.Name()
			}
		}
	}
	return ""
}

// isFilled reports whether obj gets its first value from a call that takes its address.
func isFilled(m *edit.Module, obj types.Object) bool {
	v, ok := obj.(*types.Var)
	return ok && len(facts.Assignments(m, v)) > 0 && facts.Assignments(m, v)[0].Out
}

// keyID returns the ID made of key, or nil unless all its parts are variables or fields.
// The variable that is declared last stands for the message.
func keyID(s *edit.Site, key []ast.Expr) *messageID {
	id := &messageID{}
	for _, x := range key {
		v, ok := s.Info.Uses[edit.Root(x)].(*types.Var)
		if !ok || !edit.Declares(s.Function(), v) || zeroOf(s.Info.TypeOf(x)) == "" {
			return nil
		}
		if id.message == nil || v.Pos() > id.message.Pos() {
			id.message = v
		}
		id.parts = append(id.parts, facts.Operand{Text: s.Source(x), Type: s.Info.TypeOf(x)})
	}
	if id.message == nil {
		return nil
	}
	return id
}

// mayBeOutgoing reports whether the function builds the message in v. Receiving and
// decoding can fail, so a call with one result is taken to be a constructor.
func mayBeOutgoing(s *edit.Site, v *types.Var) bool {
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
func initializer(s *edit.Site, v *types.Var) ast.Expr {
	for assign := range edit.All[*ast.AssignStmt](s.Around[len(s.Around)-2]) {
		if i := slices.IndexFunc(assign.Lhs, func(x ast.Expr) bool { return x.Pos() == v.Pos() }); i >= 0 {
			return assign.Rhs[min(i, len(assign.Rhs)-1)]
		}
	}
	return nil
}

// checkReady declines if the statements declare, assign or decode the message.
func (id *messageID) checkReady(s *edit.Site, list []ast.Stmt) []finding.Fix {
	for _, stmt := range list {
		decodes := (edit.Mentions(stmt, "Unmarshal") || edit.Mentions(stmt, "Decode")) && id.message.Kind() != types.ParamVar && s.UsedBehind(stmt, id.message, stmt.Pos())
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
	if id.source == settings {
		return nil
	}
	list := []string{"no two messages have the same " + id.String()}
	switch {
	case id.header != nil:
		list = []string{"only the relay of a generated outbox sets the header " + id.header.name + ", and no service copies it to other messages",
			"an event without that header is never published again; if it is, declare an ID in its payload under `messages`"}
	case id.source == library:
		list = append(list, "every message has that ID, and an event that is published again keeps it; if not, declare an ID in its payload under `messages`")
	}
	return list
}

// load returns the ID in a form that can be used in stmt. An ID that a message may lack, or have
// in a header, is first read into a variable.
func (id *messageID) load(e *edit.Edits, s *edit.Site, stmt ast.Stmt) *messageID {
	var conditions []string
	if id.getter != "" {
		conditions = append(conditions, metadataVar+", err := "+id.getter+"; err == nil")
	}
	for _, pointer := range id.pointers {
		conditions = append(conditions, pointer+" != nil")
	}
	if len(conditions) == 0 && id.header == nil {
		return id
	}
	// Each earlier write in the block may get such a variable from another fix.
	name, n := "messageID", 1
	for _, earlier := range edit.Statements(s.Enclosing(stmt).Around[1]) {
		if earlier.Pos() < stmt.Pos() && facts.EffectsOf(s.Package, earlier).Any(facts.WritesStore) {
			n++
			name = "messageID" + strconv.Itoa(n)
		}
	}
	for edit.Mentions(s.Function(), name) {
		name = "inbox" + strings.ToUpper(name[:1]) + name[1:]
	}
	text := name + " := " + id.expr(e, nil)
	if len(conditions) > 0 {
		text = "var " + name + " string\nif " + strings.Join(conditions, " && ") + " " + edit.Braced(name+" = "+id.expr(e, nil))
	}
	if id.header != nil {
		text += "\n" + fmt.Sprintf(id.header.assign, name)
	}
	insertBefore(e, s, stmt, text)
	return &messageID{parts: []facts.Operand{{Text: name, Type: types.Typ[types.String]}}}
}

// expr returns the ID as an expression of type string. A single value is converted by
// format, or by fmt.Sprint if that is nil.
func (id *messageID) expr(e *edit.Edits, format types.Object) string {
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
func consumerName(s *edit.Site, suffix string) string {
	scope, name := ast.Node(s.Syntax), s.Types.Path()+"."+filepath.Base(s.Name)
	for _, n := range s.Around {
		if decl, ok := n.(*ast.FuncDecl); ok && decl.Name.Name != "init" {
			scope, name = decl, strings.NewReplacer("(", "", ")", "", "*", "").Replace(s.Info.Defs[decl.Name].(*types.Func).FullName())
		}
	}
	literals := 0
	for lit := range edit.All[*ast.FuncLit](scope) {
		if literals++; lit == s.Function() {
			name += ".func" + strconv.Itoa(literals)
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

func hasLiteral(p *edit.Package, text string) bool {
	return slices.ContainsFunc(p.Files, func(file *ast.File) bool {
		return edit.Contains(file, func(lit *ast.BasicLit) bool { return lit.Value == text })
	})
}
