package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file infers the purpose of an effect from the names of its data. A match can suppress a
// finding but never makes a site safe.

// SubjectNames returns the names that say what the effect at the end of path is about: the table of
// a write, or else the topics, constants and payloads that lead to it. The functions on the path were
// read, so their names add nothing. Only the name of the last callee stands in for its code.
func SubjectNames(path []ir.Call) (names []string) {
	if len(path) == 0 {
		return nil
	}
	leaf := path[len(path)-1].Node
	for i := range leaf.Effects {
		switch e := &leaf.Effects[i]; {
		case e.ByName, leaf.Entry != nil && leaf.Entry.ByName:
			names = append(names, leaf.Text, withoutDirectory(leaf.Iface))
		case e.Table != "" && e.Kind != catalog.OutboxWrite:
			return []string{e.Table}
		case e.Kind == catalog.SideEffect && !e.Annotated:
			names = append(names, withoutDirectory(leaf.Static), leaf.Method)
		}
	}
	// A client for one topic or collection is usually named after it.
	if client := leaf.Arg(catalog.ReceiverArg); client.FieldKey() != "" && leaf.Entry != nil {
		names = append(names, client.Name)
	}
	if topics := leaf.Topics(); len(topics) == 1 { // one of several does not speak for the others
		names = append(names, TopicNames(topics)...)
	}
	for _, at := range path {
		names = append(names, argumentNames(at)...)
	}
	return names
}

// argumentNames returns the constants and the types of the payloads that a call passes.
func argumentNames(at ir.Call) (names []string) {
	for _, arg := range at.Node.Args {
		switch {
		case arg == nil:
		case arg.Kind == ir.ValueConst && !strings.Contains(arg.Name, " "): // not a statement or a sentence
			names = append(names, arg.Name)
		case at.Func.PayloadNamed(arg.Type) != nil:
			names = append(names, arg.Type)
		}
	}
	return names
}

// TopicNames returns the constant parts of topics, and the fields and variables that hold the others.
func TopicNames(topics []ir.Text) (names []string) {
	for _, part := range slices.Concat(topics...) {
		if !part.Unknown {
			names = append(names, part.Value)
		} else if part.Location != "" {
			names = append(names, heuristic.Unqualified(part.Location))
		}
	}
	return names
}

func withoutDirectory(symbol string) string { return symbol[strings.LastIndexByte(symbol, '/')+1:] }

// AuditLogName finds a subject that suggests a log or audit entry. There is none if the word
// belongs to the domain, as in the event FlightLogChanged.
func AuditLogName(path []ir.Call) heuristic.Match {
	isDomainEvent := func(p ir.Param) bool { return heuristic.LogSubject(p.Type) != "" }
	writesState := func(e *ir.Effect) bool { return e.Auxiliary.IsState }
	if slices.ContainsFunc(path, func(l ir.Call) bool {
		return slices.ContainsFunc(l.Func.Params, isDomainEvent) || l.Node.HasEffect(writesState)
	}) {
		return heuristic.Match{}
	}
	return heuristic.LogName.Find(SubjectNames(path)...)
}

// MailName finds a subject that suggests sending email.
func MailName(w paths.Witness) heuristic.Match {
	return heuristic.MailName.Find(SubjectNames(w.Path)...)
}

// TelemetryName finds a subject that suggests metrics or cache invalidation.
func TelemetryName(w paths.Witness) heuristic.Match {
	return heuristic.TelemetryName.Find(SubjectNames(w.Path)...)
}

// DeadLetterName finds a subject that suggests a dead letter.
func DeadLetterName(w paths.Witness) heuristic.Match {
	return heuristic.DeadLetterName.Find(SubjectNames(w.Path)...)
}

// NotificationName finds a subject at or below the reported call that suggests a
// notification to a user or a chat.
func NotificationName(w paths.Witness) heuristic.Match {
	return heuristic.NotificationName.Find(SubjectNames(w.Path[w.Depth():])...)
}

// CannotReportError reports whether the reported function or one below it has no
// result that could signal failure.
func CannotReportError(w paths.Witness) bool {
	return slices.ContainsFunc(w.Path[w.Depth():], func(l ir.Call) bool { return !classify.CanReportFailure(l.Func) })
}

func lastElement(name string) string {
	return name[strings.LastIndexAny(name, "./")+1:]
}
