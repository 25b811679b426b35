package earlyack

import (
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/summary"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Check walks a whole program and returns what it finds in the target packages.
// Unless it is nil, capped is called with the functions that were given up on.
func Check(p *engine.Result, capped func(symbol string)) []finding.Finding {
	var out []finding.Finding
	r := newRule(p)
	w := paths.NewWalker(p.Program, r)
	all := w.WalkAll()
	excused := excuses(all)
	var stories []paths.Candidate
	for _, s := range all {
		if right(r, &s, excused) == "" && p.IR.Own[s.ReportedFrame().Func.Package] {
			stories = append(stories, s)
		}
	}
	if capped != nil {
		for _, symbol := range w.Capped() {
			capped(symbol)
		}
	}
	told := map[token.Position]bool{}
	for _, s := range paths.Innermost(stories, stories) {
		f := tell(&s)
		if p.Unwanted(s.ReportedFrame().Func) == "" && !told[f.Pos] {
			told[f.Pos] = true
			out = append(out, f)
		}
	}
	return out
}

// others are what stories tell of others.
type others struct {
	// excused are the places whose failure the code makes up for: on some path another
	// effect of the same delivery comes about after it. What failed is then a step
	// that the rest does not depend on, or the answer to the failure is stored.
	excused map[*ir.Node]bool
	// worked are the acks before which there is an effect on some path.
	worked map[*ir.Node]bool
}

func excuses(stories []paths.Candidate) others {
	out := others{map[*ir.Node]bool{}, map[*ir.Node]bool{}}
	for i := range stories {
		s := &stories[i]
		switch {
		case s.Category == madeUp:
			out.excused[s.ReportedFrame().Node] = true
		case isWorked(s):
			out.worked[last(s.Second)] = true
		}
	}
	return out
}

func isWorked(s *paths.Candidate) bool { return strings.HasPrefix(s.Category, worked) }

func newRule(p *engine.Result) rule {
	early := map[*ir.Node]bool{}
	for _, h := range p.Handlers.AllRoots() {
		if h.AcksEarly && h.Ack == ir.AckAuto && h.Receive != nil {
			early[h.Receive] = true
		}
	}
	return rule{p: p, from: valueflow.NewTracer(p.Values), d: guard.NewChecks(p.Program), ways: guard.NewFinder(p.Program), early: early}
}

// Trace walks a program as Check does and records what it meets in what handlers
// reach.
func Trace(p *engine.Result, t *paths.Trace) {
	r := newRule(p)
	w := paths.NewWalker(p.Program, r)
	w.Record(t)
	excused := excuses(w.WalkAll())
	t.Steps = slices.DeleteFunc(t.Steps, func(s paths.Step) bool { return !p.Handlers.Reaches(s.Path[0].Func.Symbol) })
	t.Judge(func(s *paths.Candidate) string {
		if why := p.Unwanted(s.ReportedFrame().Func); why != "" {
			return why
		}
		return right(r, s, excused)
	})
}

func tell(s *paths.Candidate) finding.Finding {
	f := s.ReportedFrame().Finding(Name, s.Category)
	f.Message, f.Flow = message(s), steps(s)
	if loses(s) { // some failures are meant to be passed over
		f.Tier = finding.Warning
	}
	if e := s.First.Effect; e != nil && e.ByName {
		f.Tier, f.Evidence = finding.Warning, finding.ByName
	}
	return f
}

// message tells the story in one sentence.
func message(s *paths.Candidate) string {
	name := s.ReportedFrame().Node.Text
	then := s.Second
	switch s.Category {
	case beforeEffect:
		if s.AtFirst {
			switch kept := s.ReportedFrame().Node.Kind == ir.NodeBuffer; {
			case kept && then.Node().Kind == ir.NodeReturn:
				return fmt.Sprintf("%s holds the message in memory when the handler returns, which acks it: a crash loses it", name)
			case kept:
				return fmt.Sprintf("%s holds the message in memory when %s acks it: a crash loses it", name, at(s, then))
			case then.Node().Kind == ir.NodeReturn:
				return fmt.Sprintf("%s may still handle the message when the handler returns, which acks it: a crash loses it", name)
			}
			return fmt.Sprintf("%s runs before %s: a crash in between loses the message", name, at(s, then))
		}
		return fmt.Sprintf("%s runs while %s may still handle the message: a crash loses it", name, at(s, s.First))
	case autoAck:
		if !s.AtFirst {
			return fmt.Sprintf("%s leaves the message to others, and %s has acked it by itself: a crash loses it", name, at(s, s.First))
		}
		return fmt.Sprintf("%s takes messages that are acked by themselves, before %s: a crash or a failure loses them", name, at(s, then))
	case outOfOrder:
		return fmt.Sprintf("%s runs in a goroutine of its own for each message: it commits earlier ones too that are not done", name)
	}
	switch {
	case then.Node().Response == ir.ResponseAccepted:
		return fmt.Sprintf("%s may fail, and the request is accepted all the same: the message is lost", name)
	case then.Node().Response == ir.ResponseOK || then.Node().Kind == ir.NodeReturn && lower.CanRespond(then.Path[0].Func):
		return fmt.Sprintf("%s may fail, and the webhook is answered with a 2xx all the same: the message is lost", name)
	case s.Category == givenUp:
		return fmt.Sprintf("%s may fail, and %s gives the message up: no queue here has a dead letter exchange", name, at(s, then))
	case refuses(then):
		return fmt.Sprintf("%s may fail, and %s gives the message up all the same: it is lost", name, at(s, then))
	case then.Effect != nil && then.Effect.Kind == catalog.Ack:
		return fmt.Sprintf("%s may fail, and %s acks all the same: the message is lost", name, at(s, then))
	case then.Node().Kind == ir.NodeReturn:
		return fmt.Sprintf("%s may fail, and the handler returns no error: the message is acked and lost", name)
	}
	return fmt.Sprintf("%s may fail, and the next message is read: a later commit passes this one, and it is lost", name)
}

// at names a call and, in the same file, its line.
func at(s *paths.Candidate, w paths.Witness) string {
	n := w.Node()
	if n.Pos.File != s.ReportedFrame().Node.Pos.File {
		return n.Text
	}
	return fmt.Sprintf("%s (line %d)", n.Text, n.Pos.Line)
}

// steps are the two places in execution order.
func steps(s *paths.Candidate) []finding.Step {
	first := finding.Step{Pos: s.ReportedFrame().Node.Pos.Start(), Message: s.ReportedFrame().Node.Text + " fails"}
	last := finding.Step{Pos: s.Second.Node().Pos.Start(), Message: "the message is acked and lost", Crash: true}
	switch s.Category {
	case beforeEffect, autoAck:
		first.Message, last.Message = early(s)
		if !s.AtFirst {
			first.Pos, last.Pos = s.First.Node().Pos.Start(), s.ReportedFrame().Node.Pos.Start()
		}
	case outOfOrder:
		first = finding.Step{Pos: s.First.Node().Pos.Start(), Message: "a goroutine handles each message"}
		last = finding.Step{Pos: s.ReportedFrame().Node.Pos.Start(), Message: "a crash loses earlier messages that are not done", Crash: true}
	}
	return []finding.Step{first, last}
}

// early are the two halves of an ack that came too early, in execution order.
func early(s *paths.Candidate) (first, last string) {
	name, kind := s.ReportedFrame().Node.Text, s.ReportedFrame().Node.Kind
	switch {
	case s.Category == autoAck && !s.AtFirst:
		return s.First.Node().Text + " acks", "a crash loses what waits here"
	case !s.AtFirst:
		return s.First.Node().Text + " hands the message on", name + " acks: a crash loses the message"
	case kind == ir.NodeBuffer || kind == ir.NodeGo:
		return name + " has the message", "the message is acked: a crash loses it"
	}
	return name + " acks", "a crash before " + s.Second.Node().Text + " loses the message"
}

// right says what makes the code of a story right, "" for nothing.
func right(r rule, s *paths.Candidate, o others) string {
	switch {
	case s.Category == madeUp:
		return "it says that a failure is made up for"
	case isWorked(s):
		return "it says that the work was done before the ack"
	case loses(s) && o.excused[s.ReportedFrame().Node]:
		return "another effect of the delivery comes about after the failure"
	case o.worked[last(s.First)] && r.keepsBooks(s):
		return "what follows the ack notes that the work is done"
	}
	return r.silence(s)
}

// Rank: what nobody would be told of comes last, and an ack is plainer than a message that
// the next one passes.
func (r rule) Rank(s *paths.Candidate) int {
	switch {
	case r.keepsBooks(s) || r.silence(s) != "":
		return 0
	case s.Category == onFailure && (s.Second.Effect == nil || s.Second.Effect.Kind != catalog.Ack) && s.Second.Node().Kind != ir.NodeReturn:
		return 1
	}
	return 2
}

// loses: the story is that of a failure after which the delivery doesn't come again.
func loses(s *paths.Candidate) bool { return s.Category == onFailure || s.Category == givenUp }

// opted: an option decides about a call on the way.
func opted(w paths.Witness) bool {
	return slices.ContainsFunc(w.Path, func(l paths.Frame) bool { return l.Node.UnderAutoAck })
}

// isLeft: the delivery was left to others in the process, in a channel or a list.
func isLeft(w paths.Witness) bool {
	k := last(w).Kind
	return k == ir.NodeSend || k == ir.NodeBuffer
}

// refuses: the delivery is not acked, but given up.
func refuses(w paths.Witness) bool { return w.Effect != nil && w.Effect.Kind == catalog.Nack }

func (r rule) silence(s *paths.Candidate) string {
	if s.Category == beforeEffect && s.Second.Node() == s.First.Node() {
		return "the two belong to different deliveries"
	}
	if last(s.First).Kind != ir.NodeGo && (opted(s.First) || opted(s.Second)) {
		return "an option of the consumer asks for acks before the work"
	}
	if end := s.Second; end.Node().Kind == ir.NodeReturn && r.ways.HandlerIgnoresPayload(end.Path[0].Func) {
		return "the handler asks its message nothing: the next one has it do the same"
	}
	switch failed := s.First; {
	case s.Category == beforeEffect && isLeft(s.First) && summary.IsNoOpMethod(s.ReportedFrame().Func):
		return "what it holds is meant to be gone with the process"
	case (s.Category == beforeEffect || s.Category == autoAck) && (guard.AuditLogName(s.Second.Path).OK() || guard.TelemetryName(s.Second).OK()):
		return "what follows the ack is a log or telemetry"
	case s.Category == beforeEffect && s.AtFirst && notesAck(s.Second):
		return "what follows notes that the message was acked"
	case s.Category == beforeEffect && last(s.First).Kind == ir.NodeGo && !answers(r.p, s.First, len(s.First.Path)-1):
		return "a step that the handler is not told of goes on in the background"
	case !loses(s):
	case failed.Dropped && !guard.DeadLetterName(failed).OK():
		return "nobody looks at its error"
	case s.Second.Node().Response == ir.ResponseAccepted && !r.p.Handlers.RespondsToWebhook(s.Second.Path[0].Func) && (failed.Effect == nil || failed.Effect.Kind != catalog.Publish || failed.Effect.ByName):
		return "no message is lost"
	case !counts(failed):
		return "what fails is a log or telemetry"
	case r.notes(failed):
		return "what fails is the record that the message was handled"
	case failed.Effect != nil && failed.Effect.Kind == catalog.Read && !r.needs(failed):
		return "what can't be read is known to be missing, or nothing hangs on it"
	case !owes(r.p, failed):
		return "it is a step of which the handler is not told whether it failed"
	case failed.Effect != nil && failed.Effect.Op == catalog.Update && r.d.HandlesTerminalError(s.ReportedFrame().Func, s.ReportedFrame().Node):
		return "the work has ended with an error that the code knows: the row only says so"
	case decides(r.p, s):
		return "the code decides by the kind of the error whether to ack"
	case refuses(s.Second) && s.Second.Effect.Broker == "amqp" && !r.p.Store.LosesRejected():
		return "a dead letter exchange may keep what is rejected"
	case refuses(s.Second) && (s.Second.Effect.Broker != "amqp" || s.Category == onFailure) && !guard.DeadLetterName(s.First).OK():
		return "the delivery is given up, and doesn't pass for done"
	}
	return ""
}
