// Package claim builds the fixes that record a message in the inbox, in the same
// transaction as its writes.
//
// A claim needs the message's ID, and must run once for each message and consumer,
// because a second run looks like a duplicate. The search starts in the function of the
// write and moves up to its callers until both hold. A function that several handlers
// share thus gets one claim in each of them, under different consumer names.
//
// If the function has a transaction, the claim is a call of the inbox's Once at its
// start. Otherwise the writes move into a callback of the inbox's Do, and package
// txregion makes their statements join its transaction.
package claim

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Request describes the code that must take effect once.
type Request struct {
	Write *edit.Site
	// Include holds the duplicate check and the record in the function of Write, if they
	// belong in the transaction. Exclude holds them if they must stay outside it.
	Include, Exclude []ast.Node
	// Key is the key of a duplicate check that is known to identify the message, or nil.
	Key []ast.Expr
	// Releases are the statements that delete the record. A rollback may replace them.
	Releases []token.Position
	// storesMessages allows publishes in the transaction, if a wired outbox stores them.
	storesMessages bool
}

// Fix returns the fix for a request, or the result of [fix.Decline].
func Fix(r Request) []finding.Fix {
	inboxes := r.Write.Inbox
	switch {
	case !facts.EffectsOf(r.Write.Package, r.Write.Call).Any(facts.WritesStore | facts.Transacts):
		return fix.Decline("the effect is not a write to a database", "give it an idempotency key that comes from the message")
	case len(inboxes) == 0:
		const reason = "the module has no inbox function that keeps a record for each consumer"
		return fix.Require(reason, "run `deliverylint scaffold inbox`", finding.Prerequisite{Scaffold: finding.Inbox})
	case len(inboxes) > 1:
		return fix.Decline("the module has several inboxes", "choose one in .deliverylint.yml: `inbox: {functions: ["+inboxes[0].FullName()+"]}`")
	}
	p := &planner{once: inboxes[0], visited: map[*ast.CallExpr]bool{}}
	if !p.place(r) {
		if p.declined == nil {
			return facts.RequireField(r.Write, "no message with a known ID is in scope", cmp.Or(p.payload, p.candidate), facts.MessageID)
		}
		return p.declined
	}
	change := r.Write.Change()
	assumptions := []string{"the inbox table exists in this transaction's database", "only one subscription runs this function for a message"}
	var mocked []finding.MethodCall
	var repairs []finding.Scope
	for _, c := range p.claims {
		if do, ok := c.(*doClaim); ok {
			mocked = append(mocked, do.interfaceCalls()...)
			if s := do.site; facts.EffectsOf(s.Package, do).Any(facts.Publishes) {
				repairs = append(repairs, finding.Scope{Rule: "publishoutsidetx", From: s.Fset.Position(do.Pos()), To: s.Fset.Position(do.End())})
			}
		}
		more, declined := c.edit(change)
		if declined != nil {
			return declined
		}
		assumptions = append(assumptions, more...)
	}
	fixes := change.Unsafe("claim the message in the inbox, in the transaction of its writes", assumptions...)
	if fixes[0].Declined == nil {
		fixes[0].NewContexts, fixes[0].Repairs = mocked, repairs
	}
	return fixes
}

// A placement is a claim at one place in the code.
type placement interface {
	// Node is the code that the claim guards.
	ast.Node
	edit(*edit.Change) (assumptions []string, declined []finding.Fix)
}

type planner struct {
	once   *types.Func
	claims []placement
	// visited holds the calls examined so far, and whether claims cover them.
	visited map[*ast.CallExpr]bool
	// declined is the obstacle in the outermost function that has an ID.
	declined []finding.Fix
	// candidate is the outermost type that may be a message.
	candidate string
	// payload is the outermost such type that seems to have an ID, which is not declared.
	payload string
	// payloadSite is where a value of that type is in scope.
	payloadSite *edit.Site
}

// place plans a claim in the function of r.Write or in each of its callers, and reports
// whether it could.
func (p *planner) place(r Request) (covered bool) {
	s := r.Write
	if covered, seen := p.visited[s.Call]; seen {
		return covered
	}
	p.visited[s.Call] = false // in case of recursion
	defer func() { p.visited[s.Call] = covered }()
	if slices.ContainsFunc(p.claims, func(c placement) bool { return edit.Encloses(c, s.Call) }) {
		return true
	}
	if do := p.once.Pkg().Scope().Lookup("Do"); do != nil && typeutil.Callee(s.Info, s.Call) == do {
		p.declined = fix.Decline("the write is inside "+s.CalleeName(s.Call)+", but not in its transaction", "wrap the write's pool with package dbtx, and pass it the callback's context")
		return false
	}
	c, declined := p.placeHere(r)
	switch {
	case c != nil:
		p.claims = append(p.claims, c)
		return true
	case declined != nil:
		p.declined = declined
	default:
		p.candidate = cmp.Or(decodedType(s), facts.MessageCandidate(s, facts.MessageID), p.candidate)
	}
	callers, exclusive := facts.HandlerCalls(s)
	callers = slices.DeleteFunc(callers, func(c *edit.Site) bool { return facts.CallersOf(c).AtMostOnce() })
	if !exclusive || len(callers) == 0 || len(r.Exclude) > 0 {
		return false
	}
	return !slices.ContainsFunc(callers, func(caller *edit.Site) bool {
		up := Request{Write: caller, Releases: r.Releases}
		if len(r.Include) > 0 {
			up.Include = []ast.Node{caller.Call}
		}
		return !p.place(up)
	})
}

// placeHere returns neither a claim nor a reason if no ID is in scope.
func (p *planner) placeHere(r Request) (placement, []finding.Fix) {
	s := r.Write
	id, declined := p.chooseID(r)
	if id == nil {
		return nil, declined
	}
	if declined := checkUnshared(s, id); declined != nil {
		return nil, declined
	}
	var inTx []finding.Fix
	if tx := txOf(s, p.once.Signature().Params().At(1).Type()); tx != nil && len(r.Include)+len(r.Exclude) == 0 {
		c, declined := planOnce(s, p.once, tx, id)
		if declined == nil {
			return c, nil
		}
		inTx = declined
	}
	c, declined := planDo(r, p.once.Pkg(), id)
	switch {
	case declined == nil:
		return c, nil
	case inTx != nil:
		return nil, inTx
	}
	return nil, declined
}

// chooseID is like findID, but does not settle for the broker's ID if the producer seems to send one.
func (p *planner) chooseID(r Request) (*messageID, []finding.Fix) {
	s := r.Write
	for _, name := range []string{facts.MessageCandidate(s, facts.MessageID), decodedType(s)} {
		if facts.SeemsToHaveID(s, name) {
			p.payload, p.payloadSite = name, s
		}
	}
	const tooWeak = " an ID, and that of the broker would not stop an event that is published twice"
	id, declined := findID(s, r.Key)
	switch {
	case declined != nil && p.payload != "":
		return nil, facts.RequireField(p.payloadSite, declined[0].Declined.Reason, p.payload, facts.MessageID)
	case id == nil, !id.isFromBroker:
		return id, declined
	case len(r.Include) > 0: // the code's own check stops the second event
		return id, nil
	case p.payload != "":
		return nil, facts.RequireField(p.payloadSite, "the payload seems to have"+tooWeak, p.payload, facts.MessageID)
	}
	if header := likelyIDHeader(s.Package, id.message.Type()); header != "" {
		return nil, fix.Decline("the header "+header+" seems to hold"+tooWeak,
			"copy that header to a field of the decoded message, and declare the field as its id under `messages`")
	}
	return id, nil
}

// contextFor returns a context that is available before at, or "". It prefers the one
// that the site's call takes.
func contextFor(s *edit.Site, at ast.Node) string {
	arg := ""
	if args := s.Call.Args; len(args) > 0 && edit.IsContext(s.Info.TypeOf(args[0])) {
		x := args[0]
		if getter, ok := x.(*ast.CallExpr); ok && len(getter.Args) == 0 {
			x = getter.Fun
		}
		if s.Sees(x, at.Pos()) {
			arg = s.Source(args[0])
		}
	}
	for _, v := range s.Vars(at.Pos()) {
		if arg == "" && edit.IsContext(v.Type()) {
			return v.Name()
		}
	}
	return arg
}

// insertBefore inserts statements before stmt, which need not start its line.
func insertBefore(e *edit.Edits, s *edit.Site, stmt ast.Stmt, text string) {
	if strings.TrimSpace(s.Line(stmt.Pos())) == "" {
		e.InsertBefore(stmt, text)
	} else {
		e.Before(stmt, "\n"+text+"\n")
	}
}
