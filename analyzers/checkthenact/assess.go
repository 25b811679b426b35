package checkthenact

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file turns the candidates of one walk into violations. The method violations asks of each in
// turn whether a doubt applies (doubts.go), whether an inbox transaction covers it (isClaimed), and
// whether it lacks a fact (facts.go). Most of the remaining functions answer questions for those cases.

// An assessment decides which candidates of one walk are violations.
type assessment struct {
	*rule
	candidates []paths.Candidate
	store      guard.Access // the first access of the check
}

// A violation is a candidate that no doubt excuses.
type violation struct {
	*paths.Candidate
	// reportedAs is the category of the finding. That of the candidate may be finer; see rule.go.
	reportedAs string
	// intermediate reports whether the mark is a status that the handler later replaces.
	intermediate bool
}

// walk finds the candidates behind g on the paths from roots.
func (c *checker) walk(g *guard.Check, roots []string) *assessment {
	r := &rule{checker: c, check: g, columns: c.guards.TestedColumns(g), distant: c.pass.Focus(g.Func, roots...), byCaller: map[*ir.Node]bool{}}
	return &assessment{r, c.pass.NewWalker(r).WalkFunc(roots...), slices.Concat(g.Lookups, g.Claims)[0]}
}

// violations returns those of each caller that passes the effect to a helper, and those of the other candidates.
func (a *assessment) violations(outcome *verdict.Result) (out []violation) {
	var all []*paths.Candidate
	for i := range a.candidates {
		all = append(all, &a.candidates[i])
	}
	for _, candidates := range slicex.Group(all, a.passingCall) {
		out = append(out, a.violationsAmong(candidates, outcome)...)
	}
	if a.store.External && a.unclassified.IsValid() { // no transaction covers the record and that write
		outcome.Add(a.unclassified)
	}
	if a.recordsInParam && a.worksElsewhere {
		outcome.Add(verdict.CallerTransaction.With(a.check.Node.Text))
	}
	var crashes []violation
	for _, v := range out {
		if v.reportedAs != checkOutside {
			crashes = append(crashes, v)
		}
	}
	// The transaction that closes the crash window also ends the race.
	return slices.DeleteFunc(out, func(v violation) bool {
		return v.reportedAs == checkOutside && slices.ContainsFunc(crashes, func(crash violation) bool { return crash.Covers(v.Candidate) })
	})
}

// violationsAmong returns the first violation of each category, except that the last
// late record and the worst effect of a site are the ones reported. It adds the doubts about the others to outcome.
func (a *assessment) violationsAmong(candidates []*paths.Candidate, outcome *verdict.Result) []violation {
	var out []violation
	for _, s := range candidates {
		doubt, ok := a.doubt(s)
		if !ok {
			continue
		}
		if doubt.IsValid() {
			outcome.Add(doubt)
			continue
		}
		if a.isClaimed(s) {
			continue
		}
		if why := a.missingFact(s); why.IsValid() {
			outcome.Add(why)
			continue
		}
		v := violation{
			Candidate:    s,
			reportedAs:   a.category(s),
			intermediate: s.Category == stateBefore && a.isIntermediate(s.First),
		}
		if at := slices.IndexFunc(out, func(o violation) bool { return o.reportedAs == v.reportedAs }); at < 0 {
			out = append(out, v)
		} else {
			switch {
			case !v.Covers(out[at].Candidate):
			case !out[at].Covers(v.Candidate),
				v.reportedAs == recordOutside,   // the last late record is the one to report
				out[at].Category == soleGuard,   // any later candidate of the category replaces it
				a.isWorseAtSameSite(v, out[at]): // the message cites the worst effect
				out[at] = v
			}
		}
	}
	// A site has one finding. A record between two writes repeats the first and may lose the second.
	late := slices.IndexFunc(out, func(v violation) bool { return v.reportedAs == recordOutside })
	early := slices.IndexFunc(out, func(v violation) bool { return v.reportedAs == markBefore })
	if early >= 0 && late >= 0 && a.stopsRepeat(out[early], out[late]) {
		return slices.Delete(out, late, late+1)
	}
	if early >= 0 && early < late && a.isWorseAtSameSite(out[late], out[early]) {
		out[early], out[late] = out[late], out[early]
	}
	return out
}

// stopsRepeat reports whether the mark of early keeps a redelivery from the effect of late.
func (a *assessment) stopsRepeat(early, late violation) bool {
	switch {
	case !slices.Equal(early.Second.Path, late.First.Path):
		return false
	case a.check.Form == ir.TestsState: // the state may be set on some paths only
		return cfg.GraphOf(early.Func).AlwaysPrecedes(early.First.Node(), early.Second.Node())
	}
	// SETNX has set the key whenever the check is passed. The later write only stores a result under it.
	return hasExternalClaim(a.check) && callInCheckFunc(a.check, early.First).Node == a.check.Node
}

// isWorseAtSameSite reports whether v and other are reported at one call, and the effect of v does more harm.
func (a *assessment) isWorseAtSameSite(v, other violation) bool {
	return a.reportedCall(a.check, v) == a.reportedCall(a.check, other) && a.harmOf(v) > a.harmOf(other)
}

// isClaimed reports whether an inbox transaction closes the window of s. It must hold
// the effect, and also a mark that precedes the effect.
func (a *assessment) isClaimed(s *paths.Candidate) bool {
	effect := effectOf(s)
	if !isDatabaseEffect(effect.Effect) || s.Category == racyUpdate {
		return false
	}
	if s.Category == recordOutside && guard.AtomicClaim(effect.Path).IsValid() {
		return true
	}
	if !a.store.External && !a.store.Memory {
		// A second delivery waits at a claim of the same transaction, and so never gets to the test.
		test := ir.Call{Func: a.check.Func, Node: a.check.Node}
		return a.guards.AlwaysClaimed(test) || s.Category == checkOutside && a.isBehindClaim(test)
	}
	// A cache that is set after the work only saves the way to a claim in the database.
	return s.Category == recordOutside && a.isBehindClaim(effect.Path[len(effect.Path)-1])
}

// isBehindClaim reports whether every handler makes a call in the transaction of a claim that stops a duplicate.
func (c *checker) isBehindClaim(call ir.Call) bool {
	isUnclaimed := func(chain paths.Chain) bool {
		found := c.guards.StrongestGuard(&chain)
		return found.Strength != guard.Proven || found.Code != verdict.Claimed
	}
	chains := c.guards.To(call.Func, call.Node)
	return len(chains) > 0 && !slices.ContainsFunc(chains, isUnclaimed)
}

// category returns the category under which s is reported.
func (a *assessment) category(s *paths.Candidate) string {
	recordsInCache := a.store.External && s.Category == recordOutside && s.Second.Effect == nil
	if a.store.Memory || (recordsInCache && isDatabaseEffect(s.First.Effect)) {
		return volatile
	}
	category, _, _ := strings.Cut(s.Category, "/")
	return category
}

// has reports whether a candidate of the category satisfies match.
func (a *assessment) has(category string, match func(*paths.Candidate) bool) bool {
	return slices.ContainsFunc(a.candidates, func(s paths.Candidate) bool { return s.Category == category && match(&s) })
}

func anyCandidate(*paths.Candidate) bool { return true }

// recordsKey reports whether w appears to write the key that was checked.
func (a *assessment) recordsKey(w paths.Witness) bool {
	g := a.check
	at := callInCheckFunc(g, w)
	switch {
	case at.Node == g.Node:
		return true
	case !a.store.External && a.p.Handlers.Reaches(g.Func.Symbol):
		return true
	case at.Node == nil:
		return false
	}
	// One Redis holds unrelated keys, so the call must do nothing else.
	writesElsewhere := func(x guard.Access) bool { return x.Op != ir.KeyGet && x.Op != ir.KeyDelete && !g.Uses(&x) }
	switch {
	case slices.ContainsFunc(a.checks.Accesses(at.Func, at.Node), writesElsewhere):
		return false
	case at.Func == g.Func && at.Node.SharesOrigin(g.Node): // both calls get the same value
		return true
	}
	return a.p.Handlers.Reaches(at.Func.Symbol) && a.checks.CallUsesMessage(at.Func, at.Node)
}

// isInbox reports whether the store appears to hold one record for each processed message.
func (a *assessment) isInbox() bool {
	return a.store.External || a.isDedupe(a.check) || a.isKeyedByMessage() ||
		slices.ContainsFunc(append(a.otherAccesses(a.check), a.check.Claims...), func(x guard.Access) bool { return x.Effect != nil && guard.InsertsOnlyKeys(x.Effect) })
}

// isKeyedByMessage reports whether the check is written to skip a duplicate, and finds its row by the
// ID of the message. The row is then a mark, whatever else it holds.
func (a *assessment) isKeyedByMessage() bool {
	e := a.store.Effect
	if e == nil || a.check.Tentative || a.check.Form == ir.TestsState {
		return false
	}
	return a.checks.IsKeyedByMessage(e)
}

// awaitsResult reports whether the effect of s is an external call and the record is
// updated later, as a payment is inserted before the charge and completed after it.
func (a *assessment) awaitsResult(s *paths.Candidate) bool {
	return s.Second.Effect != nil && s.Second.Effect.Kind == catalog.SideEffect && a.hasAccess(a.check, ir.KeySet)
}

// mayResume reports whether the record is updated later and some code can tell an
// unfinished record from a finished one.
func (a *assessment) mayResume() bool {
	var updates []*ir.Effect
	for _, x := range a.otherAccesses(a.check) {
		if x.Op != ir.KeyGet && x.Op != ir.KeyDelete && x.Effect.Op != catalog.Insert && !guard.IsClaimingInsert(x.Effect) {
			updates = append(updates, x.Effect)
		}
	}
	if len(updates) == 0 {
		return false
	}
	isUpdated := func(column string) bool {
		isScope := heuristic.ScopeColumn.Matches(column) && heuristic.ReferenceColumn.Matches(column)
		if column == "" || heuristic.MessageIDColumn.Matches(column) || isScope { // no update changes the key
			return false
		}
		return slices.ContainsFunc(updates, func(e *ir.Effect) bool { return mayAssign(e, []string{column}) })
	}
	if (len(a.check.Claims) > 0 && len(a.check.Lookups) > 0) || a.guards.BranchesOnColumn(a.check.Func, isUpdated) {
		return true
	}
	resumes := func(x guard.Access) bool {
		if x.Op != ir.KeyGet && x.Op != ir.KeyDelete {
			return false
		}
		// A query or delete may select the unfinished records. One that prunes them all comes too late.
		return x.Effect.Statement != nil && x.Effect.Statement.Partial || slices.ContainsFunc(store.ConditionColumns(x.Effect), isUpdated)
	}
	return slices.ContainsFunc(slices.Concat(a.check.Lookups, a.check.Claims), func(own guard.Access) bool {
		return !own.External && slices.ContainsFunc(own.Names, func(name string) bool { return slices.ContainsFunc(a.accessesByStore()[name], resumes) })
	})
}

// isReleased reports whether the mark is deleted after a success too. A mark that only some
// paths delete, such as those that answer with an error status, outlives a crash.
func (a *assessment) isReleased() bool {
	if !a.has(released, anyCandidate) {
		return false
	}
	g, f := a.check, a.check.Func
	deletes := func(n *ir.Node) bool {
		return slices.ContainsFunc(a.checks.Accesses(f, n), func(x guard.Access) bool { return x.Op == ir.KeyDelete && g.Uses(&x) })
	}
	releases := func(block int) bool { return cfg.HasNode(f, block, deletes) }
	switch {
	case !f.Any(deletes): // a caller deletes it
		return true
	case a.store.External:
		return !a.guards.KeepsKey(g)
	}
	keepsMark := func(block int) bool {
		return !releases(block) && cfg.HasNode(f, block, func(n *ir.Node) bool { return n.Kind == ir.NodeReturn })
	}
	onSuccess := func(block int) []int {
		succs := f.Blocks[block].Succs
		switch side := cfg.ErrorSide(f, block); {
		case releases(block):
			return nil
		case side >= 0:
			return succs[1-side : 2-side]
		}
		return succs
	}
	return !cfg.Reaches(keepsMark, onSuccess, f.Blocks[g.Block].Succs[1-g.Skip])
}

// isLease reports whether a claim in a key-value store expires soon. An unknown
// expiry counts if the claim is also deleted or replaced.
func (a *assessment) isLease() bool {
	return slices.ContainsFunc(a.check.Claims, func(x guard.Access) bool {
		soon, known := a.expiresWithin(a.check, x, leaseTime())
		return soon || x.External && !known && a.hasAccess(a.check, ir.KeyDelete, ir.KeySet)
	})
}

// leaseTime returns the longest expiry of a key that is taken for a lease.
func leaseTime() time.Duration { return time.Duration(limit.LeaseSeconds.Max()) * time.Second }

// expiresWithin reports whether the claim x of g may expire within d, and whether its expiry is known.
func (c *checker) expiresWithin(g *guard.Check, x guard.Access, d time.Duration) (soon, known bool) {
	access := x.Node.KeyAccess
	if access == nil || access.TTL == nil {
		return false, false
	}
	path := []ir.Call{{Func: x.Func, Node: x.Node}}
	if slices.Contains(c.guards.Callees(g.Func, g.Node), x.Func) {
		path = slices.Insert(path, 0, ir.Call{Func: g.Func, Node: g.Node})
	}
	ttls := c.guards.FromFrames(path).Consts(access.TTL)
	return slices.ContainsFunc(ttls, func(text string) bool {
		ttl, err := strconv.ParseInt(text, 10, 64)
		return err == nil && ttl > 0 && time.Duration(ttl) <= d
	}), len(ttls) > 0
}

// dropsRetry reports whether the effect of s asks for a redelivery when it fails, but leaves a key
// behind that makes the handler skip that redelivery and succeed:
//
//	if !rdb.SetNX(ctx, id, 1, 5*time.Minute).Val() { return nil }
//	return ship(order)
func (a *assessment) dropsRetry(s *paths.Candidate) bool {
	const firstRetry = 45 * time.Second // the longest that Asynq waits before it; most brokers wait less
	g, work := a.check, s.Second.Path
	isPlainClaim := hasExternalClaim(g) && len(g.Claims) == 1 && len(g.Lookups) == 0 && !g.Tentative
	if !isPlainClaim || !a.p.Handlers.Reaches(g.Func.Symbol) || !a.isRequired(s.Second) {
		return false
	}
	if soon, _ := a.expiresWithin(g, g.Claims[0], firstRetry); soon {
		return false
	}
	mayRelease := func(x guard.Access) bool { return x.Op != ir.KeyGet && x.Op != ir.KeySetIfAbsent && g.Uses(&x) }
	for i, at := range work {
		for n := range at.Func.Calls() {
			isRelease := slices.ContainsFunc(a.checks.Accesses(at.Func, n), mayRelease)
			if n == at.Node || !isRelease && !(n.CallsFuncValue() && at.Func == g.Func) {
				continue
			}
			if a.p.Outcomes.After(work[i:], outcome.Fails).Runs([]ir.Call{{Func: at.Func, Node: n}}) != outcome.Never {
				return false
			}
		}
	}
	return true
}

// entityIsRecord reports whether a business row serves as the record of the
// message. It does if it is flagged after another write, is inserted independently
// of the effect's result, or stores the result whose presence is checked.
func (a *assessment) entityIsRecord(s *paths.Candidate) bool {
	flags := func(record *paths.Candidate) bool { return a.mayBlockRedelivery(record.Second) }
	isCommit := isDatabaseEffect(s.Second.Effect) && !paths.IsWrite(s.Second.Effect)
	isFlagged := flags(s) || isCommit && a.has(racyRecord, flags)
	if e := s.First.Effect; isDatabaseEffect(e) && e.Kind != catalog.OutboxWrite && isFlagged {
		return true
	}
	storesResult := s.Second.Node().UsesResultOf(s.First.Node())
	if insertsRow(s.Second.Effect) {
		return a.check.Form != ir.TestsState && !storesResult
	}
	return a.check.Form == ir.TestsPresence && storesResult
}

// insertsRow reports whether e, which may be nil, is an insert with or without a conflict clause.
func insertsRow(e *ir.Effect) bool {
	if e == nil {
		return false
	}
	return e.Op == catalog.Insert || guard.IsClaimingInsert(e) || e.Op == catalog.Upsert && e.Statement != nil
}

// callInCheckFunc returns the call of w in the function of g or an enclosing one,
// or the zero Call.
func callInCheckFunc(g *guard.Check, w paths.Witness) ir.Call {
	for _, l := range slices.Backward(w.Path) {
		if l.Func == g.Func || strings.HasPrefix(g.Func.Symbol, l.Func.Symbol+"$") {
			return l
		}
	}
	return ir.Call{}
}

// returnsData reports whether f returns more than an error, so its lookup may be a
// cache.
func returnsData(f *ir.Func) bool {
	return slices.ContainsFunc(f.Results, func(t string) bool { return t != "error" })
}

// isIdempotentRequest reports whether w is a request with an idempotent HTTP method or
// an idempotency key.
func isIdempotentRequest(w paths.Witness) bool {
	if w.Effect == nil || w.Effect.Kind != catalog.SideEffect {
		return false
	}
	for _, l := range slices.Backward(w.Path) {
		if slices.ContainsFunc(l.Func.RetryOptions, func(o ir.RetryOption) bool {
			return o.Purpose == catalog.IdempotencyKey && slices.Contains(o.CarriedBy, l.Node.ID) && o.Value != nil && !o.Value.Sources.Has(ir.FromNondeterministic)
		}) {
			return true
		}
		if l.Node.HTTPMethod() != "" {
			return l.Node.HTTPMethod() != "POST" && l.Node.HTTPMethod() != "PATCH"
		}
	}
	return false
}

func isDatabaseEffect(e *ir.Effect) bool {
	if e == nil {
		return false
	}
	endsTransaction := e.Kind == catalog.Commit || e.Kind == catalog.RunInTx
	return e.Kind == catalog.Write || e.Kind == catalog.OutboxWrite || endsTransaction
}
