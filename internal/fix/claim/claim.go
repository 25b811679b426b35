// Package claim builds the fixes that record a message in the inbox, in the same
// transaction as its writes.
//
// An inbox changes one thing: a second delivery skips the writes. That keeps the rows, messages and errors
// of a first delivery only in this form, and any other is declined:
//
//   - The ID is known to be unique to the message; see [facts.MessageID]. Otherwise a first delivery
//     would look like a second. A message with an empty ID is handled as before.
//   - The claim runs once for each message and consumer (dispatch.go), for the same reason. The search
//     starts in the function of the write and moves up to its callers until that holds, so a function
//     that several handlers share gets one claim in each, under different consumer names.
//   - The claim and all writes commit together, so a message is recorded exactly if its work is done.
//     Statements that used to commit separately must have a form that [facts.MayJoin] accepts.
//   - What follows the commit cannot fail the message or skip its ack, since a redelivery would skip the work
//     (once.go and [facts.MayClaim]). An error of the added calls is retried; see [facts.MayAddErrors].
//     What a duplicate still runs only reads, logs, or repeats the same values; see [facts.MaySkip].
//
// The claim is the first statement of the function's transaction, which the fix begins if the function
// runs its statements itself. If other functions do, the writes move into a callback of the inbox's
// Do, and package txregion makes them join its transaction. Do needs several hundred lines, so only
// the scaffold command generates it.
package claim

import (
	"cmp"
	"errors"
	"go/ast"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Request describes the code that must take effect once.
type Request struct {
	txregion.Work
	// Key is the key of a duplicate check that is known to identify the message, or nil.
	Key []ast.Expr
}

func (r Request) excludes(stmt ast.Stmt) bool {
	return slices.ContainsFunc(r.Exclude, func(n ast.Node) bool { return edit.Encloses(stmt, n) })
}

// HasDo reports whether the module has an inbox that can add a transaction across functions.
func HasDo(p *edit.Package) bool { return len(p.Inbox) == 1 && inbox{once: p.Inbox[0]}.hasDo() }

// Fix returns the fix for a request, or the result of [fix.Decline].
func Fix(r Request) []finding.Fix {
	if !facts.EffectsOf(r.Write.Package, r.Write.Call).Any(facts.WritesStore | facts.Transacts) {
		return fix.Decline("the effect is not a write to a database")
	}
	in, err := chooseInbox(r)
	if err != nil {
		return fix.Declined(err)
	}
	p := &planner{inbox: in, visited: map[*ast.CallExpr]bool{}}
	if !p.place(r) {
		if err := checkImplemented(r.Write); err != nil { // no setting or scaffold would help
			return fix.Declined(err)
		}
		return p.decline()
	}
	change := r.Write.Change()
	var assumptions []string
	var mocked []finding.MethodCall
	var repairs []finding.Scope
	for _, c := range p.claims {
		if do, ok := c.(*doClaim); ok {
			mocked = append(mocked, rewrite.InterfaceCalls(do.site, do.Nodes)...)
			if s := do.site; facts.EffectsOf(s.Package, do).Any(facts.Publishes) {
				repairs = append(repairs, finding.Scope{Rule: "publishoutsidetx", From: s.Fset.Position(do.Pos()), To: s.Fset.Position(do.End())})
			}
		}
		more, err := c.edit(change)
		if err == nil {
			err = c.checkAnswers()
		}
		if err != nil {
			return fix.Declined(err)
		}
		assumptions = append(assumptions, more...)
	}
	assumptions = append(assumptions, "the inbox table exists in this transaction's database", "only one subscription runs this function for a message")
	fixes := change.Unsafe("claim the message in the inbox, in the transaction of its writes", assumptions...)
	if fixes[0].Declined == nil {
		fixes[0].NewContexts, fixes[0].Repairs = mocked, repairs
	}
	return fixes
}

// checkImplemented fails if a write is known only by the name of an interface's method, and is outside any transaction.
func checkImplemented(write *edit.Site) error {
	isAbstract := facts.Describe(write.Package, write.Call).IsGuess && len(facts.Callees(write.Package, write.Call)) == 0
	if !isAbstract || facts.MayBeInTx(write) {
		return nil
	}
	return errors.New(write.CalleeName(write.Call) + " runs in no transaction that could also record the message, and the fix sees no implementation of its interface to which it could add one")
}

// A placement is a claim at one place in the code.
type placement interface {
	// Node is the code that the claim guards.
	ast.Node
	edit(*edit.Change) (assumptions []string, err error)
	// checkAnswers fails unless the message comes again after an error of the claim, and never after its commit.
	checkAnswers() error
}

type planner struct {
	inbox  inbox
	claims []placement
	// visited holds the calls examined so far, and whether claims cover them.
	visited map[*ast.CallExpr]bool
	// obstacle is the one in the outermost function that has an ID, and noID says why others have none.
	obstacle, noID error
	// needsDo reports whether only the transaction is missing in one of those functions.
	needsDo bool
	// candidates are the fields that could be declared as the ID.
	candidates []facts.ID
	// hasPayloadID reports whether one of them is named like an ID, or one is declared.
	hasPayloadID bool
}

// decline says why no claim could be placed, and what would allow one.
func (p *planner) decline() []finding.Fix {
	// The broker's ID is known only at the top. One from the payload may be known where the transaction is.
	var proposals []finding.Fix
	if p.needsDo && !p.hasPayloadID && len(p.candidates) > 0 {
		proposals = facts.ProposeID(p.obstacle.Error(), p.candidates)
	}
	switch {
	case p.obstacle == nil && p.noID != nil && !p.hasPayloadID:
		return fix.Declined(p.noID)
	case p.obstacle == nil:
		return facts.ProposeID(cmp.Or(p.noID, errNoID).Error(), p.candidates)
	case !p.needsDo:
		return fix.Declined(p.obstacle)
	case p.inbox != inbox{} && len(proposals) > 0:
		return proposals
	case p.inbox.own != nil, p.inbox.once != nil:
		return fix.Declined(p.obstacle)
	}
	return append(fix.Require(p.obstacle.Error(), finding.Prerequisite{Scaffold: finding.Inbox}), proposals...)
}

var errNoID = errors.New("the fix cannot tell which field identifies the message")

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
	if p.inbox.hasDo() && typeutil.Callee(s.Info, s.Call) == p.inbox.once.Pkg().Scope().Lookup("Do") {
		p.obstacle = errors.New("the write is inside " + s.CalleeName(s.Call) + ", but not in its transaction")
		return false
	}
	if id, err := p.chooseID(r); id == nil {
		p.noID = cmp.Or(err, p.noID)
	} else if c, err := p.placeHere(r, id); err == nil {
		p.claims = append(p.claims, c)
		return true
	} else if p.obstacle == nil || !errors.As(err, new(outOfReach)) {
		p.obstacle = err
	}
	callers, exclusive := facts.HandlerCalls(s)
	callers = slices.DeleteFunc(callers, func(c *edit.Site) bool { return facts.CallersOf(c).AtMostOnce() })
	if !exclusive || len(callers) == 0 || len(r.Exclude) > 0 {
		return false
	}
	return !slices.ContainsFunc(callers, func(caller *edit.Site) bool {
		up := Request{Work: txregion.Work{Write: caller, Releases: r.Releases}}
		if len(r.Include) > 0 {
			up.Include = []ast.Node{caller.Call}
		}
		return !p.place(up)
	})
}

// An outOfReach is the error for a function that knows the ID of the message, but leaves its statements to a callee.
type outOfReach struct {
	write *edit.Site
	id    *messageID
}

func (o outOfReach) Error() string {
	callee := o.write.CalleeName(o.write.Call)
	if facts.EffectsOf(o.write.Package, o.write.Call).Any(facts.Transacts) {
		return callee + " uses a transaction, but the fix cannot record " + o.id.String() + " in it"
	}
	return "the fix found no transaction at " + callee + " in which " + o.id.String() + " could be recorded too"
}

// placeHere plans a claim in the function of r.Write.
func (p *planner) placeHere(r Request, id *messageID) (placement, error) {
	s := r.Write
	if err := checkUnshared(s, id); err != nil {
		return nil, err
	}
	var obstacle error
	if tx := facts.OpenTx(s); tx != nil && len(r.Include) == 0 && facts.RunsInOpenTx(s) {
		c, err := inOpenTx(r, p.inbox, tx, id)
		if err == nil {
			_, err = c.edit(s.Change())
		}
		if err == nil {
			return c, nil
		}
		obstacle = err
	}
	if p.inbox.hasDo() {
		c, err := planDo(r, p.inbox.once.Pkg(), id)
		if err != nil {
			return nil, cmp.Or(obstacle, err)
		}
		return c, facts.MaySkip(s, c)
	}
	c, err := inNewTx(r, p.inbox, id)
	if errors.Is(err, rewrite.ErrNoPool) {
		err = outOfReach{s, id}
	}
	p.needsDo = p.needsDo || err != nil && obstacle == nil
	return c, cmp.Or(obstacle, err)
}

// chooseID returns the ID in scope, or nil. It does not settle for the broker's if the producer seems to send one.
func (p *planner) chooseID(r Request) (*messageID, error) {
	s := r.Write
	if id := keyID(s, r.Key); id != nil {
		return id, nil
	}
	p.candidates = append(p.candidates, facts.IDCandidates(s)...)
	p.hasPayloadID = p.hasPayloadID || slices.ContainsFunc(p.candidates, func(c facts.ID) bool { return c.Evidence >= facts.ByNameOnly })
	found, err := facts.MessageID(s)
	switch sender := facts.SenderOf(s); {
	case found == nil && err == nil && sender.ID.Header != "":
		return nil, errors.New(sender.Name + " sends the ID of an event in " + sender.ID.String())
	case found == nil:
		return nil, err
	case found.Evidence > facts.ByProvider:
		p.hasPayloadID = true
	case facts.Of(s.Package).Class(found.Message.Type()) != catalog.Message: // a sender such as Stripe gives each event one
	case len(r.Include) > 0: // the code's own check stops the second event
	case p.hasPayloadID:
		return nil, errors.New("a field is named like the ID of the message, but the fix cannot show that it is unique to each")
	default:
		if header := likelyIDHeader(s.Package, found.Message.Type()); header != "" {
			return nil, errors.New("the header " + header + " seems to hold an ID, and that of the broker would not stop an event that is published twice")
		}
	}
	return spell(s, found)
}

// contextFor returns a context that is available before at, or "". It prefers the one
// that the site's call takes.
func contextFor(s *edit.Site, at ast.Node) string {
	arg := rewrite.ContextOf(s.File, s.Call, at.Pos())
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
