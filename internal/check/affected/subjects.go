package affected

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// A subject is something through which a function affects the verdicts of code that it does not
// call, and that does not call it. Its digest is the sum of what the functions contribute.
type subject struct {
	Kind subjectKind
	Name string
}

type subjectKind uint8

const (
	// The statements on a table decide whether it is an outbox, an inbox or neither, and whether
	// a claim in it can be taken back. Its writers, and the handlers that read it, depend on them.
	statements subjectKind = iota
	// The relays, pollers and sweepers of a table make up for lost events. Its writers depend on them.
	recoverers
	// The values that are stored in a table, and the order in which its rows are compared, decide
	// whether a late message does harm. Only the verdicts of the writes themselves depend on them.
	states
	// A publish that the broker does not keep depends on whether its subscribers only display it. Topics
	// are often patterns or unknown, so all are one subject.
	topics
	// An acknowledgement may depend on the other end of a channel.
	channel
	// An enqueue that may be repeated depends on whether the job's handler tolerates that.
	jobs
)

// addSubjects records what f contributes to each subject, and on which ones it depends.
func (r *Revision) addSubjects(h *hasher, f *ir.Func) {
	for n := range f.All() {
		for _, e := range classify.PossibleEffects(n) {
			r.addEffect(h, f, &e)
		}
		if n.NewJob() != "" {
			r.depend(f, subject{Kind: jobs})
		}
		for _, s := range r.channelsOf(n) {
			r.Subjects[s] += digestOf(h, f.Symbol)
			r.depend(f, s)
		}
	}
	for _, a := range f.Assigns {
		if !a.Initializes && a.Const != "" { // a state that another function may save
			r.Subjects[subject{states, heuristic.EntityName(a.Owner)}] += digestOf(h, [...]string{a.Field, a.Const})
		}
	}
	for i := range f.Blocks {
		if test := f.Blocks[i].DataTest(); test != nil && test.ComparesTimes {
			for _, read := range r.tracer.ReadsAt([]ir.Call{{Func: f}}, test.From) {
				r.Subjects[subject{states, heuristic.EntityName(read.Table)}] += digestOf(h, read.Field)
			}
		}
	}
	if r.isSubscriber(f) {
		r.Subjects[subject{Kind: topics}] += digestOf(h, r.prog.Handlers.Topics(f.Symbol))
	}
	for _, table := range r.recoveredBy(f) {
		r.Subjects[subject{recoverers, table}] += digestOf(h, f.Symbol)
	}
}

// isSubscriber reports whether f receives messages that it need not acknowledge.
func (r *Revision) isSubscriber(f *ir.Func) bool {
	h, ok := r.prog.Handlers.HandlerFor(f.Symbol)
	return r.viewers[f.Symbol] || ok && (h.Ack == "" || h.Ack == ir.AckAuto)
}

// servedBy returns the subjects that f may treat differently if it, or one of its callees, is edited.
func (r *Revision) servedBy(f *ir.Func) (subjects []subject) {
	for _, table := range r.recoveredBy(f) {
		subjects = append(subjects, subject{recoverers, table})
	}
	if h, ok := r.prog.Handlers.HandlerFor(f.Symbol); ok && h.RunsJobs() {
		subjects = append(subjects, subject{Kind: jobs})
	}
	if r.isSubscriber(f) {
		subjects = append(subjects, subject{Kind: topics})
	}
	for n := range f.All() {
		subjects = append(subjects, r.channelsOf(n)...)
	}
	return subjects
}

// A statement holds what other flows can see of an effect on a table.
type statement struct {
	Kind              catalog.Kind
	Op                catalog.Op
	SQL               *sqltext.Statement
	Clauses           []string
	IsHandled, IsDead bool
}

func (r *Revision) addEffect(h *hasher, f *ir.Func, e *ir.Effect) {
	if recovery.IsNonPersistent(e) {
		r.depend(f, subject{Kind: topics})
	}
	for _, table := range tablesOf(e) {
		s := statement{Kind: e.Kind, Op: e.Op, SQL: e.Statement, IsHandled: r.prog.Handlers.Reaches(f.Symbol), IsDead: r.prog.Handlers.IsDeadCode(f)}
		for _, c := range e.Data.Clauses {
			s.Clauses = append(s.Clauses, c.Kind, c.Text)
		}
		r.Subjects[subject{statements, table}] += digestOf(h, s)
		switch {
		case paths.IsWrite(e):
			r.written[f] = append(r.written[f], table)
			r.depend(f, subject{statements, table}, subject{recoverers, table}, subject{states, table})
		case s.IsHandled:
			r.depend(f, subject{statements, table})
		}
	}
}

func (r *Revision) depend(f *ir.Func, subjects ...subject) {
	for _, s := range subjects {
		if list := r.dependents[s]; len(list) == 0 || list[len(list)-1] != f {
			r.dependents[s] = append(list, f)
		}
	}
}

// tablesOf returns the entity names of the tables that e may access. That of an unknown one is "".
func tablesOf(e *ir.Effect) (tables []string) {
	switch {
	case ir.KindOf(e)&(ir.Writes|ir.WritesOutbox|ir.Reads) == 0:
		return nil
	case e.Table != "":
		return []string{heuristic.EntityName(e.Table)}
	case e.SQLParam != nil: // the callers that supply the text have the effect
		return nil
	}
	for _, name := range e.TableNames() {
		tables = append(tables, heuristic.EntityName(name))
	}
	if tables == nil {
		return []string{""}
	}
	return tables
}

// recoveredBy returns the tables whose rows f may send or process later.
func (r *Revision) recoveredBy(f *ir.Func) (tables []string) {
	for _, read := range r.recoverers[f] {
		tables = append(tables, tablesOf(read.Effect)...)
	}
	return tables
}

// channelsOf returns the channels that n may use. One that is in no field or global is named after
// the file that makes it.
func (r *Revision) channelsOf(n *ir.Node) (channels []subject) {
	for _, use := range n.Channels() {
		channels = append(channels, subject{channel, use.Made.File})
	}
	operands := n.Received()
	if n.Kind == ir.NodeSend || n.Kind == ir.NodeReceive {
		operands = slices.Concat(operands, n.Args)
	}
	for _, v := range operands {
		if key := summary.ChannelKey(v); key != "" && !n.WaitsOnTimer {
			channels = append(channels, subject{channel, key})
		}
	}
	return channels
}
