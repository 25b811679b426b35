package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/recovery"
)

// noEvent: what goes to a dead letter, or is telemetry by the names on the way
// to the broker, tells of no change.
func noEvent(s *paths.Candidate) bool {
	if s.Category == outsideTx {
		return false
	}
	return guard.AuditLogName(s.Other().Path).OK() || guard.AuditLogName(s.Site().Path).OK() || guard.TelemetryName(s.Site()).OK() || guard.DeadLetterName(s.Site()).OK()
}

// appends: the message is an event in a log, and what the log answers is stored elsewhere.
func appends(w *paths.Walker, site paths.Witness) bool {
	return slices.ContainsFunc(site.Path, func(l paths.Frame) bool {
		return heuristic.EventLogAppend.Matches(l.Func.Name) && recovery.CallerStoresResult(w, l.Func)
	})
}

// shown: the broker keeps the message for nobody, and all who take its messages in the module
// change nothing: they hand them on to people who look.
func shown(p *engine.Result, s *paths.Candidate) bool {
	if s.Category == outsideTx {
		return p.Recovery.PublishesOnlyForDisplay()
	}
	e := s.Site().Effect
	return e != nil && recovery.IsNonPersistent(e) && p.Recovery.IsDisplayOnly(e.Broker)
}

// hinted: the broker keeps the message for nobody, and a function on the way to it tells
// nobody that it could not be sent: who wrote it counts on no one to get it.
func hinted(p *engine.Result, s *paths.Candidate) bool {
	e := s.Site().Effect
	return s.Category != outsideTx && e != nil && guard.CannotReportError(s.Site()) && p.Recovery.BrokerDiscards(e)
}

// shrugged: the message tells people of a change that is stored, and the code goes on
// where it can't be sent. A mail has a code or a link in it that somebody waits for.
func shrugged(w *paths.Walker, s *paths.Candidate) bool {
	if s.Category != dualWrite && s.Category != afterCommit || !guard.NotificationName(s.Site()).OK() {
		return false
	}
	return s.Site().Dropped || guard.CannotReportError(s.Site()) || w.MaySucceedWith(s.Func.Symbol, unsent, 0, false)
}

// polled: a poller publishes the rows of the written table that were missed. It finds no
// row that was deleted, or that is in another state than it looks for.
func polled(p *engine.Result, w *paths.Walker, s *paths.Candidate) bool {
	e := s.Other().Effect
	switch {
	case e == nil || s.Category != dualWrite && s.Category != afterCommit:
		return false
	case p.Recovery.IsPollerWrite(w, s.Other()):
		return true
	case e.Op == catalog.Delete:
		return false
	}
	if declared := p.Summary.IsAnnotatedPolled(s.Func, e.TableNames()); declared {
		return true
	}
	return p.Recovery.IsPolled(w, s.Other())
}

// swept: a sweeper finds the row that was written and does what the message asks
// for. The message has to be the row: its function is given one.
func swept(p *engine.Result, s *paths.Candidate) bool {
	if !p.Recovery.HasSweepers() || s.Category != dualWrite && s.Category != afterCommit {
		return false
	}
	path := s.Site().Path
	var types []string
	for _, q := range path[len(path)-1].Func.Params {
		if q.Record {
			types = append(types, q.Type)
		}
	}
	other := s.Other()
	nodes := []*ir.Node{other.Node()}
	if s.Category == afterCommit { // the writes stand beside the commit, or below the call
		nodes = append(nodes, other.Path[len(other.Path)-1].Func.Nodes...)
	}
	return p.Recovery.IsSwept(nodes, types)
}

// repaired reports whether a redelivery repeats the publish: the function runs
// only in handlers whose failure brings the message again, nobody drops the
// error, and no path of it returns early on what the first try has changed.
func repaired(p *engine.Result, w *paths.Walker, s *paths.Candidate) bool {
	if p.Handlers.Context(s.Func.Symbol) != handlers.RedeliveredOnError || s.Category == insideTx || s.Category == outsideTx {
		return false
	}
	if s.Category == beforeWrite {
		return !s.Other().Dropped && !hides(p, w, s.Func, published|unsaved)
	}
	if s.Bits&(inserted|acked) != 0 {
		return false // a second insert fails, and the publish is never reached; what is acked never comes again
	}
	if site := s.Site(); site.Dropped || site.Async() {
		return false
	}
	for f := s.Func; f != nil; f = p.IR.Funcs[f.Parent] {
		mine := f == s.Func
		if w.MaySucceedWith(f.Symbol, read, wrote|committed|published|announced|outboxed, true) && !(mine && (cfg.MustSucceed(f, s.Other().Node()) || comesBy(p, s))) && !guard.ReadsDisjointTables(p.Program, f) {
			return false
		}
		if hides(p, w, f, unsent) && !(mine && s.Site().PropagatesError() && !w.MayReturnWith(f.Symbol, hidden)) {
			return false
		}
	}
	return true
}

// comesBy: no way out of the function leaves the publish out, but for failures, and nothing is
// read below it that could. A list of events may be empty: then there is nothing to tell.
func comesBy(p *engine.Result, s *paths.Candidate) bool {
	site := s.Site()
	return cfg.MustCall(s.Func, site.Node()) && !slices.ContainsFunc(site.Path[1:], func(l paths.Frame) bool { return p.Summary.Reach(l.Func.Symbol).Has(ir.Reads) })
}

// hides reports whether a function goes on as if nothing had happened after a
// failure: it returns no error, or acks the delivery.
func hides(p *engine.Result, w *paths.Walker, f *ir.Func, failure paths.Bits) bool {
	if w.MayReturnWith(f.Symbol, hidden) {
		return true
	}
	h, handler := p.Handlers.Root(f.Symbol)
	if handler && h.Ack == "explicit" || f.ErrResult < 0 {
		return false // what is not acked comes again
	}
	return w.MaySucceedWith(f.Symbol, failure, 0, false)
}
