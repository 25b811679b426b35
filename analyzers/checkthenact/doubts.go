package checkthenact

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the reasons not to report a check. None of them is sound: each leaves
// the site unknown.

// purposeIf returns a doubt about the purpose of a check if applies is true.
func purposeIf(applies bool, detail string) verdict.Reason {
	if !applies {
		return verdict.Reason{}
	}
	return verdict.CheckPurpose.With(detail)
}

// severalStores recognizes a check that consults two tables, or a table and a cache. It is
// not known which of them records the message.
func severalStores(g *guard.Check) verdict.Reason {
	return purposeIf(!isSingleStore(slices.Concat(g.Lookups, g.Claims)), "it reads several stores")
}

// rateLimiter recognizes a check of a store or key with a name such as cooldown or nonce. Those are
// meant to be set before the work, and to stay set if it fails.
func rateLimiter(g *guard.Check) verdict.Reason {
	var names []string
	for _, x := range slices.Concat(g.Lookups, g.Claims) {
		path := slices.Compact([]ir.Call{{Func: g.Func, Node: g.Node}, {Func: x.Func, Node: x.Node}})
		names = append(names, guard.SubjectNames(path)...)
		if k := x.Node.KeyAccess; k != nil {
			names = append(names, heuristic.Unqualified(k.Store), k.Text)
		}
	}
	return heuristic.RateLimitName.Find(names...).Reason(verdict.RateLimitName)
}

// claimOfUnseenWork recognizes a handler's claim, such as SETNX, behind which the walk has found no effect.
// No transaction covers the claim, so a crash loses whatever it guards.
func (c *checker) claimOfUnseenWork(g *guard.Check) verdict.Reason {
	return purposeIf(hasExternalClaim(g) && c.p.Handlers.Reaches(g.Func.Symbol), "no effect was found behind the claim")
}

// unseenEndpoint recognizes HTTP middleware whose check precedes an endpoint that the walk does not see:
//
//	tx.Exec("INSERT INTO requests ..."); c.Next(); tx.Commit()
//
// Nothing shows that the endpoint writes in the transaction of the claim.
func (c *checker) unseenEndpoint(check ir.Call) verdict.Reason {
	for n := range check.Func.Calls() {
		if catalog.RunsNextHTTPHandler(n.Static, n.Iface, n.Method) && c.callsUnseenHandler(check.Func, n) {
			return verdict.HandleUnresolved.With("the writes behind " + n.Text + " were not followed").At(n.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// claimWithoutKey recognizes a plain insert whose error is tested, although the schema shows no unique key
// that both deliveries fill alike. The test is then about another failure, and stops no duplicate.
func (c *checker) claimWithoutKey(g *guard.Check) verdict.Reason {
	if len(g.Claims) != 1 || !g.Claims[0].Inserts() {
		return verdict.Reason{}
	}
	insert := g.Claims[0]
	if guard.IsClaimingInsert(insert.Effect) || c.p.Store.TableOf(insert.Effect) == nil {
		return verdict.Reason{}
	}
	lacksKey := slices.ContainsFunc(c.guards.To(insert.Func, insert.Node), func(chain paths.Chain) bool {
		return paths.OnPath(chain.Path, g.Func) && c.p.Store.KeyOf(insert.Effect, &chain) != store.KeyStable
	})
	return purposeIf(lacksKey, "no unique key of "+insert.Effect.Table+" is known to reject a second insert")
}

// disregardedWrite returns a reason if a name keeps the walk from treating an update
// as an effect. An insert into such a table is usually the record of the message.
func disregardedWrite(at ir.Call) verdict.Reason {
	for _, e := range at.Node.Effects {
		if e.Kind == catalog.Write && (e.Op == catalog.Update || e.Op == classify.OutboxMark) {
			return cmp.Or(e.Auxiliary.Match, heuristic.OutboxTable.Find(e.Table)).Reason(verdict.AuxiliaryName)
		}
	}
	return verdict.Reason{}
}

// hiddenTransaction recognizes a store with an injected handle, as in repo{tx}.has(id).
// A caller may run the check, the effect and the record in one transaction.
func (a *assessment) hiddenTransaction(*paths.Candidate) verdict.Reason {
	if !a.hiddenTx {
		return verdict.Reason{}
	}
	return verdict.CallerTransaction.With(a.check.Node.Text)
}

// markOnNewRow recognizes a write that only completes a row which the delivery has just created:
//
//	id := uuid.New(); insertAlert(id); assignAlert(id, user)
//
// A redelivery has another ID, so this write is unlikely to stop it.
func (a *assessment) markOnNewRow(s *paths.Candidate) verdict.Reason {
	mark := s.First
	if s.Category == recordOutside {
		mark = s.Second
	}
	switch g := a.check; {
	case g.FailsOnConflict():
		return a.claimOfNewRow(ir.Call{Func: g.Func, Node: g.Node})
	case insertsRow(mark.Effect): // a lookup finds the row by its other columns
		return verdict.Reason{}
	}
	return purposeIf(a.guards.WritesNewRow(mark.Path, mark.Effect), rowIsNew)
}

const rowIsNew = "the row is new in each delivery"

// claimOfNewRow is markOnNewRow for a call that only makes a claim, itself or in its callee.
func (c *checker) claimOfNewRow(call ir.Call) verdict.Reason {
	accesses := c.checks.Accesses(call.Func, call.Node)
	if len(accesses) != 1 {
		return verdict.Reason{}
	}
	claim := accesses[0]
	path := slices.Compact([]ir.Call{call, {Func: claim.Func, Node: claim.Node}})
	isDirect := len(path) == 1 || slices.Contains(c.guards.Callees(call.Func, call.Node), claim.Func)
	return purposeIf(isDirect && c.guards.WritesNewRow(path, claim.Effect), rowIsNew)
}

// writeBesideClaim recognizes a write to the store of a claim such as SETNX that does not replace its
// key: another claim, a cache entry, or the script that releases a lock. It does not record the message.
func (a *assessment) writeBesideClaim(s *paths.Candidate) verdict.Reason {
	access, call := s.Second.Leaf().KeyAccess, callInCheckFunc(a.check, s.Second)
	if access == nil || !hasExternalClaim(a.check) {
		return verdict.Reason{}
	}
	hasOtherKey := call.Func == a.check.Func && !call.Node.UsesArgOf(a.check.Node)
	isLock := hasOtherKey && a.hasAccess(a.check, ir.KeyScript, ir.KeyDelete)
	return purposeIf(access.Op != ir.KeySet || isLock, "the later write may have another key")
}

// cacheLookup recognizes a function that returns data:
//
//	if v, ok := cache[id]; ok { return v, nil }
//
// The lookup is likely to save work rather than to prevent a duplicate.
func (a *assessment) cacheLookup(s *paths.Candidate) verdict.Reason {
	mayBeCache := returnsData(a.check.Func) && !a.isDedupe(a.check)
	return purposeIf(mayBeCache && (a.store.External || !isDatabaseEffect(effectOf(s).Effect)), "the store may be a cache")
}

// idempotentEffect recognizes a PUT or a request with an idempotency key, and an external
// call in a function that continues for a duplicate. Repeating it is likely harmless.
func (a *assessment) idempotentEffect(s *paths.Candidate) verdict.Reason {
	effect := effectOf(s)
	mayBeOptional := a.check.Continues && !isDatabaseEffect(effect.Effect)
	return purposeIf(isIdempotentRequest(effect) || mayBeOptional, "the effect may be idempotent")
}

// inFlightMap recognizes a map whose keys are deleted again, as by defer delete(busy, id).
// It is likely to exclude only concurrent deliveries.
func (a *assessment) inFlightMap(*paths.Candidate) verdict.Reason {
	isEmptied := a.store.Memory && a.hasAccess(a.check, ir.KeyDelete) && !a.guards.KeepsKey(a.check)
	return purposeIf(isEmptied, "the map appears to track messages in flight")
}

// mapOfEntities recognizes a map whose values the handler works with, such as open sessions:
//
//	if call, ok := active[id]; ok { return extend(call) }
//
// It is unlikely to record messages, unless it guards a write that must not run twice. A state that is
// computed from loaded rows is not lost by a restart in any case.
func (a *assessment) mapOfEntities(s *paths.Candidate) verdict.Reason {
	g, effect := a.check, effectOf(s)
	usesValue := g.Continues || g.Node.DataResult || g.Form == ir.TestsState // a record is only asked whether it is there
	if !a.store.Memory || a.isDedupe(g) || !usesValue || marksMessageID(s) {
		return verdict.Reason{}
	}
	if g.Form == ir.TestsState && a.checks.UsesLoadedData(g) {
		return verdict.CheckPurpose.With("the map appears to hold loaded rows")
	}
	if len(g.Claims) > 0 || effect.Effect == nil || !paths.IsWrite(effect.Effect) {
		return verdict.Reason{}
	}
	repeat, _ := a.p.Store.RepeatOf(effect.Effect, a.guards.FromFrames(effect.Path))
	return purposeIf(repeat == nil, "the map appears to hold entities")
}

// stepAfterWork recognizes a call that commits its claim together with the work, followed by a step
// whose error is dropped. That step would not be retried in any case.
func (a *assessment) stepAfterWork(s *paths.Candidate) verdict.Reason {
	g := a.check
	isOtherWrite := func(x guard.Access) bool { return !x.External && x.Op != ir.KeyGet && !g.Uses(&x) }
	doesWork := len(g.Claims) > 0 && slices.ContainsFunc(a.checks.Accesses(g.Func, g.Node), isOtherWrite)
	step := callInCheckFunc(g, effectOf(s)).Node
	return purposeIf(doesWork && step != nil && step.ErrIgnored, "the work is done with the claim, and the later step may be optional")
}

// laterRecord recognizes a key that is set both before and after the effect, as to
// "running" and then "done". Only the second is likely to stop a redelivery.
func (a *assessment) laterRecord(*paths.Candidate) verdict.Reason {
	setTwice := a.store.External && len(a.check.Claims) == 0 && a.has(recordOutside, anyCandidate)
	return purposeIf(setTwice, "the later write appears to be the record")
}

// businessRow recognizes the insert of a row such as an order, followed by a step that
// the handler can do without, such as a write whose error it ignores. The row is likely
// the effect itself rather than a mark.
func (a *assessment) businessRow(s *paths.Candidate) verdict.Reason {
	const detail = "the row is business data, and the later effect may be optional"
	switch g := a.check; {
	case a.isInbox(), g.ClaimsByMiss():
		return verdict.Reason{}
	case g.ClaimsByDelete() && isDatabaseEffect(s.Second.Effect): // no redelivery finds the row, whatever else it does
	case g.Continues: // nothing is written as a duplicate check
		return verdict.CheckPurpose.With(detail)
	case isDatabaseEffect(s.Second.Effect):
	case g.FailsOnConflict(): // nor is this, and the call may be a mere notification
		return verdict.CheckPurpose.With(detail)
	case s.Second.Effect != nil && s.Second.Effect.Kind == catalog.Publish: // publishoutsidetx reports its loss
		return verdict.CheckPurpose.With(detail)
	case g.Tentative && !a.awaitsResult(s): // the check may be validation
		return verdict.CheckPurpose.With(detail)
	}
	return purposeIf(!a.isRequired(s.Second), detail)
}

// isRequired reports whether a failure of w ends the delivery: each function on its path returns
// the error, except that a handler may test it, answer with a failure or a nack, and stop.
func (c *checker) isRequired(w paths.Witness) bool {
	for len(w.Path) > 1 && w.Path[0].Node.Kind == ir.NodeCall && w.Path[0].Func.ErrResult < 0 && len(w.Path[1].Func.Results) == 0 {
		w.Path = w.Path[1:] // the callee may send the response itself
	}
	if len(w.Path) == 0 || w.Path[0].Func.ErrResult >= 0 {
		return w.PropagatesError(c.p.Program)
	}
	f, n := w.Path[0].Func, w.Path[0].Node
	stops := n.ErrResult && !n.ErrIgnored && !cfg.ContinuesAfterError(f, n)
	answers := c.p.Outcomes.FailureOf(f, n).LeadsTo(func(m *ir.Node) bool {
		nacks := m.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Nack })
		return nacks || m.Response != 0 && !classify.IsSuccess(m.Response)
	})
	return stops && answers && (len(w.Path) == 1 || paths.Witness{Path: w.Path[1:]}.PropagatesError(c.p.Program))
}

// releasedMark recognizes a mark that is deleted after success too, or that a script
// manages. It is likely a lock, which a redelivery can take again.
func (a *assessment) releasedMark(*paths.Candidate) verdict.Reason {
	return purposeIf(a.isReleased() || a.hasAccess(a.check, ir.KeyScript), "the mark appears to be a lock")
}

// expiringMark recognizes a claim with a short expiry, or one that can take over a row:
//
//	INSERT ... ON CONFLICT (id) DO UPDATE SET until = $2 WHERE until < now()
//
// A redelivery after a crash is likely to get through in the end.
func (a *assessment) expiringMark(*paths.Candidate) verdict.Reason {
	takesOver := func(x guard.Access) bool {
		if x.Effect == nil || x.Op == ir.KeyDelete || fillsEmptyColumn(x.Effect) {
			return false
		}
		return !x.Inserts() || (x.Effect.Statement != nil && len(x.Effect.Statement.ConflictCompared) > 0)
	}
	return purposeIf(a.isLease() || slices.ContainsFunc(a.check.Claims, takesOver), "the mark may expire")
}

// fillsEmptyColumn reports whether e is an update that only requires a key and an empty column:
//
//	UPDATE purchases SET completed_at = now() WHERE id = $1 AND completed_at IS NULL
func fillsEmptyColumn(e *ir.Effect) bool {
	if e.Op != catalog.Update || e.Statement == nil || e.Statement.Partial {
		return false
	}
	isEmpty := func(c sqltext.Column) bool { return c.From == sqltext.FromNull }
	isOther := func(c sqltext.Column) bool { return !isEmpty(c) && (c.Op != "=" || c.From != sqltext.FromParam) }
	return slices.ContainsFunc(e.Statement.Compared, isEmpty) && !slices.ContainsFunc(e.Statement.Compared, isOther)
}

// resumableRecord recognizes a row that is inserted as unfinished and updated later, if
// some code can tell the two apart. That code is likely to finish the work.
func (a *assessment) resumableRecord(*paths.Candidate) verdict.Reason {
	return purposeIf(!a.store.External && a.mayResume(), "an unfinished record may be resumed")
}

// resumableInsert is resumableRecord for a mark that may also be an update.
func (a *assessment) resumableInsert(s *paths.Candidate) verdict.Reason {
	if mark := s.First.Effect; mark != nil && mark.Op != catalog.Insert {
		return verdict.Reason{}
	}
	return a.resumableRecord(s)
}

// markMayBeLock is a wider releasedMark, for a mark whose purpose nothing else shows. It
// also recognizes a mark outside handlers, one in memory, and a key that is set again.
func (a *assessment) markMayBeLock(*paths.Candidate) verdict.Reason {
	transient := a.store.Memory || a.isReleased()
	replaced := a.store.External && a.hasAccess(a.check, ir.KeyScript, ir.KeySet)
	return purposeIf(!a.p.Handlers.Reaches(a.check.Func.Symbol) || transient || replaced, "the mark appears to be a lock")
}

// passableState recognizes an update after which the check may still pass, such as
// status = 'running' if only 'done' is skipped. A redelivery then does the work.
func (a *assessment) passableState(s *paths.Candidate) verdict.Reason {
	mark := s.First.Effect
	isUpdate := mark != nil && mark.Op != catalog.Insert
	return purposeIf(isUpdate && !a.mayBlockRedelivery(s.First), "a duplicate may pass the check even after the state is set")
}

// resumableState is a wider passableState, for an effect that may be idempotent. The state
// must be known to block a redelivery, and no job may scan for it. A lost publish is left
// to publishoutsidetx.
func (a *assessment) resumableState(s *paths.Candidate) verdict.Reason {
	publishes := s.Second.Effect != nil && s.Second.Effect.Kind == catalog.Publish
	loses := !publishes && a.p.Handlers.Reaches(a.check.Func.Symbol) && a.blocksRedelivery(s.First)
	return purposeIf(!loses, "a duplicate may pass the check even after the state is set")
}

// intendedAtMostOnce recognizes a state that is set before an external call, such as
// 'notified' before a request. The author is likely to prefer a loss to a duplicate.
func (c *checker) intendedAtMostOnce(s *paths.Candidate) verdict.Reason {
	optional := s.First.Effect == nil && !s.Second.PropagatesError(c.p.Program)
	return purposeIf(!isDatabaseEffect(s.Second.Effect) || optional, "at-most-once processing may be intended")
}

// auditLog recognizes an effect on data such as an AuditEntry, whose loss is
// likely to be tolerated.
func auditLog(s *paths.Candidate) verdict.Reason {
	return guard.AuditLogName(s.Second.Path).Reason(verdict.AuxiliaryName)
}

// repeatedMail recognizes an effect such as sendEmail before the record. No transaction
// can cover it, and a rare second mail is likely to be accepted.
func repeatedMail(s *paths.Candidate) verdict.Reason {
	return guard.MailName(s.First).Reason(verdict.CheckPurpose)
}

// mixedStore recognizes a later write to a table of business data that does not serve as
// the record of the message, such as one that stores the result of the effect.
func (a *assessment) mixedStore(s *paths.Candidate) verdict.Reason {
	return purposeIf(!a.isInbox() && !a.entityIsRecord(s), "the table or cache that is checked may hold other data than the IDs of processed messages")
}

// checkedEffect recognizes an effect with a duplicate check of its own, in another table.
// The outer check is then likely to be a shortcut.
func (a *assessment) checkedEffect(s *paths.Candidate) verdict.Reason {
	isOwnCheck := func(g *guard.Check) bool {
		if !g.Keyed || g.Uses(&a.store) {
			return false
		}
		isRecorded := len(g.Claims)+len(a.otherAccesses(g)) > 0
		return isRecorded && !slices.Concat(g.Lookups, g.Claims)[0].External
	}
	for _, at := range effectOf(s).Path {
		if other := a.guards.CheckBefore(at, isOwnCheck); other != nil {
			return verdict.PossibleGuard.With(other.Node.Text)
		}
	}
	return verdict.Reason{}
}

// harmlessRace recognizes a check and an update that two deliveries can both make:
//
//	if order.Status != "open" { return nil }
//	UPDATE orders SET status = 'paid' WHERE id = $1
//
// Both are likely to store the same result.
func (a *assessment) harmlessRace(s *paths.Candidate) verdict.Reason {
	harmful := func(record *paths.Candidate) bool {
		switch {
		case s.Category == racyUpdate:
			// A plain check and update is the usual ordering guard. Only one that
			// opens a transaction shows that atomicity is intended.
			return !paths.IsWrite(s.Second.Effect) && a.setsOutcome(record.Second)
		case a.mayBlockRedelivery(record.Second):
			return true
		}
		return guard.IsClaimingInsert(record.Second.Effect) && !a.pass.Covers(record.Second.Leaf())
	}
	return purposeIf(!a.has(racyRecord, harmful), "concurrent deliveries may store the same result")
}

// serializedDeliveries recognizes what may keep two deliveries from running the check at
// the same time. The order of a partition only separates different messages.
func (a *assessment) serializedDeliveries(s *paths.Candidate) verdict.Reason {
	at := ir.Call{Func: a.check.Func, Node: a.check.Node}
	if s.Category == racyUpdate {
		return a.guards.Serialization(at, a.guards.PartitionOrder, a.guards.EnclosingLock)
	}
	return a.guards.Serialization(at, a.guards.EnclosingLock)
}
