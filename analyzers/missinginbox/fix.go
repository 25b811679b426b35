package missinginbox

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/fix"
)

// Fix records the message in the module's inbox at the start of the write's
// transaction, and returns early for a duplicate. If the write only appends an ID
// to a list, Fix skips an ID that is already there.
func Fix(p *fix.Package, f *finding.Finding) []finding.Fix {
	if f.Category == unstableKey {
		return fix.Decline("a stable key cannot be derived from the code", "take the key from the message, or create it once before the first attempt")
	}
	effect := p.Site(f.Pos)
	if effect == nil {
		return nil
	}
	if fixes := fixAppend(effect); fixes != nil {
		return fixes
	}
	switch {
	case len(p.Inbox) == 0:
		return fix.Decline("the module has no inbox", "run `deliverylint scaffold inbox`")
	case len(p.Inbox) > 1:
		return fix.Decline("the module has several inboxes", "choose one in .deliverylint.yml: `inbox: {functions: ["+p.Inbox[0].FullName()+"]}`")
	}
	return fixInbox(effect, p.Inbox[0])
}

func fixInbox(s *fix.Site, inbox *types.Func) []finding.Fix {
	txType := inbox.Signature().Params().At(1).Type()
	tx := txOf(s, txType)
	if tx == nil {
		return fix.Decline("the write does not use a "+types.TypeString(txType, (*types.Package).Name)+", which the inbox needs", "run the write in such a transaction")
	}
	at := firstUse(s, tx)
	if at == nil || !s.ReturnsError() {
		return fix.Decline("the function cannot abandon the transaction by returning", "begin the transaction in a function that returns an error, and defer its Rollback")
	}
	rest := s.Body().List[slices.Index(s.Body().List, at):]
	id, declined := findMessageID(s, rest)
	if declined != nil {
		return declined
	}
	ret, declined := s.SkipDuplicate(rest, id.message.Type())
	if declined != nil {
		return declined
	}
	ctx := contextFor(s, at)
	if ctx == "" {
		return fix.Decline("no context is in scope for the inbox", "pass a context.Context to the function")
	}
	onError := "return err"
	if ret.Nacks {
		_, _, _, check := s.Checked()
		if check == nil || !check.Returns() || s.Source(check.If.Cond) != "err != nil" {
			return fix.Decline("an error of the inbox would leave the delivery unsettled", "settle the message in the caller")
		}
		onError = s.Unindented(check.If.Body.List...)
	}
	e := s.Edits()
	text := fmt.Sprintf("if first, err := %s(%s, %s, %q, %s); err != nil %s else if !first %s",
		e.Qualified(inbox), ctx, tx.Name(), consumerName(s), id.expr(e), fix.Braced(onError), fix.Braced(ret.Text))
	// Messages without an ID are not duplicates of each other; they are handled as before.
	if isSet := id.isSet(); isSet != "" {
		text = "if " + isSet + " " + fix.Braced(text)
	}
	e.InsertBefore(at, text)
	assumptions := append([]string{"only one subscription runs this function for a message"}, ret.Assumptions...)
	if id.entry.Library != "" {
		assumptions = append(assumptions, "no two messages have the same "+strings.Join(id.fields, ", "))
	}
	return e.Unsafe("ask the inbox whether the message is new", "the inbox table exists in this transaction's database", assumptions...)
}

// contextFor returns a context that is available before at, or "".
func contextFor(s *fix.Site, at ast.Stmt) string {
	for _, v := range s.Vars(at.Pos()) {
		if fix.IsContext(v.Type()) {
			return v.Name()
		}
	}
	if args := s.Call.Args; len(args) > 0 && fix.IsContext(s.Info.TypeOf(args[0])) {
		return s.Source(args[0])
	}
	return ""
}

// maxConsumerName is the width of the consumer column in the scaffolded inbox.
const maxConsumerName = 128

// consumerName returns a name that is unique to the site's function: its full name,
// with a number for a function literal. The fix writes it as a string literal, so
// renaming the function later does not reset the inbox.
func consumerName(s *fix.Site) string {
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

// txOf is the variable of a type that the effect names.
func txOf(s *fix.Site, want types.Type) *types.Var {
	var found *types.Var
	ast.Inspect(s.Call, func(n ast.Node) bool {
		id, ok := n.(*ast.Ident)
		v, isVar := s.Info.Uses[id].(*types.Var)
		if ok && isVar && !v.IsField() && types.Identical(v.Type(), want) {
			found = v
		}
		return found == nil
	})
	return found
}

// firstUse is the first statement of the function that does something with a
// transaction that is begun in it and rolled back where it isn't committed, or that a
// literal is run in. A function that is given one may be called twice in it, and
// would find its own record.
func firstUse(s *fix.Site, tx *types.Var) ast.Stmt {
	sig := s.Signature()
	_, literal := s.Function().(*ast.FuncLit)
	given := literal && sig != nil && slices.Contains(slices.Collect(sig.Params().Variables()), tx)
	rolledBack := false
	for _, stmt := range s.Body().List {
		if stmt.Pos() <= tx.Pos() && tx.Pos() < stmt.End() || !s.UsedBehind(stmt, tx, stmt.Pos()) {
			continue
		}
		if _, ok := stmt.(*ast.DeferStmt); ok {
			rolledBack = rolledBack || strings.Contains(s.Source(stmt), "Rollback")
			continue
		}
		if !given && !rolledBack {
			return nil
		}
		return stmt
	}
	return nil
}
