package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// This file tells by names what a call is for. A name is the last resort, and
// here it only ever silences.

// IsLogWrite: the calls write or publish log or audit entries.
func IsLogWrite(w paths.Witness) bool {
	return slices.ContainsFunc(w.Path, func(l paths.Level) bool { return heuristic.IsLogName(l.Func.Name) || heuristic.IsLogName(l.Node.Text) })
}

// IsLogChain: the same of the way of a delivery.
func IsLogChain(w *paths.Way) bool { return IsLogWrite(paths.Witness{Path: w.Path}) }

// Mails: by their names, the calls send mail, which nobody can do exactly once.
func Mails(w paths.Witness) bool { return witnessNamed(w, "mail") }

// Telemetry: the calls publish measurements, or tell caches to forget.
func Telemetry(w paths.Witness) bool { return witnessNamed(w, heuristic.Telemetry()...) }

// Measures: by its name, a function publishes measurements or tells caches to forget.
func Measures(f *ir.Func) bool { return named([]string{f.Name}, heuristic.Telemetry()) }

// IsEventLog tells by its name a function that appends to, or reads, a log of events
// which is the state, and not what tells of it: a method of a type that is called a log, a
// journal or an event store.
func IsEventLog(f *ir.Func, verbs ...string) bool {
	owner, method, ok := strings.Cut(strings.ToLower(strings.TrimLeft(f.Name, "(*")), ").")
	return ok && slices.ContainsFunc([]string{"log", "journal", "eventstore"}, func(x string) bool { return strings.HasSuffix(owner, x) }) &&
		slices.ContainsFunc(verbs, func(v string) bool { return strings.HasPrefix(method, v) })
}

// ReadsLog: a log of events hands its messages on, one after the other, in the order in which
// they were appended.
func (w *Finder) ReadsLog(way *paths.Way) bool {
	return slices.ContainsFunc(way.Path, func(l paths.Level) bool { return readsLog(l.Func) }) || w.loggedBy(way.Path[0].Func.Symbol, 2)
}

// loggedBy: what calls the function, or the value of a method, reads such a log.
func (w *Finder) loggedBy(symbol string, depth int) bool {
	return depth > 0 && slices.ContainsFunc(w.prog.Calls.Callers(symbol), func(c string) bool {
		f := w.prog.IR.Funcs[c]
		return readsLog(f) || f.Synthetic && w.loggedBy(c, depth-1)
	})
}

func readsLog(f *ir.Func) bool {
	return IsEventLog(f, "tail", "replay", "follow", "stream", "subscribe", "read", "rebuild", "project", "catchup")
}

// Unanswered: the function of the place, or one below it, has no way to tell that what it does has failed.
func Unanswered(w paths.Witness) bool {
	return slices.ContainsFunc(w.Path[w.Depth():], func(l paths.Level) bool { return !lower.Answers(l.Func) })
}

// DeadLetter: the calls put a message away that can't be handled.
func DeadLetter(w paths.Witness) bool { return witnessNamed(w, "dlq", "deadletter") }

// witnessNamed reports whether a call, a constant argument or the type of a payload has
// one of the words in its name.
func witnessNamed(w paths.Witness, words ...string) bool { return named(names(w), words) }

func named(names, words []string) bool {
	return slices.ContainsFunc(names, func(n string) bool {
		l := strings.ToLower(strings.NewReplacer("_", "", "-", "").Replace(n))
		return slices.ContainsFunc(words, func(x string) bool { return strings.Contains(l, x) })
	})
}

func names(w paths.Witness) []string {
	var names []string
	for i, l := range w.Path {
		names = append(names, l.Node.Text)
		for j, a := range l.Node.Args {
			if a.Kind == ir.ValueConst {
				names = append(names, a.Name)
			}
			// the payload of a wrapper that takes any
			if i+1 < len(w.Path) && j < len(w.Path[i+1].Func.Params) && w.Path[i+1].Func.Params[j].Type != a.Type {
				names = append(names, a.Type)
			}
		}
	}
	return names
}

// Notice: by a name on the way down from the place the calls tell people something:
// a notification, a message to a user or to a chat.
func Notice(w paths.Witness) bool {
	for i, l := range w.Path[w.Depth():] {
		if i > 0 && slices.Contains(heuristic.NoticePackages(), lastElement(l.Func.Package)) {
			return true
		}
		names := []string{lastElement(l.Node.Text)}
		for _, a := range l.Node.Args {
			names = append(names, a.Type)
		}
		if slices.ContainsFunc(names, heuristic.IsNotice) {
			return true
		}
	}
	return false
}

func lastElement(name string) string {
	return name[strings.LastIndexAny(name, "./")+1:]
}
