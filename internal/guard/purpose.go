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

// IsAuditLog reports whether names on the call path suggest a log or audit entry.
func IsAuditLog(w paths.Witness) bool {
	return slices.ContainsFunc(w.Path, func(l paths.Frame) bool {
		return heuristic.LogName.Matches(l.Func.Name) || heuristic.LogName.Matches(l.Node.Text)
	})
}

// WritesAuditLog reports whether names on the chain suggest a log or audit entry.
func WritesAuditLog(w *paths.Chain) bool { return IsAuditLog(paths.Witness{Path: w.Path}) }

// SendsMail reports whether names on the call path suggest sending email, which
// cannot be done exactly once.
func SendsMail(w paths.Witness) bool { return mentionsAny(w, "mail") }

// IsTelemetry reports whether names on the call path suggest metrics or cache
// invalidation.
func IsTelemetry(w paths.Witness) bool { return heuristic.TelemetryName.Find(witnessNames(w)...).OK() }

// IsTelemetryFunc reports whether the name of f suggests metrics or cache
// invalidation.
func IsTelemetryFunc(f *ir.Func) bool {
	return heuristic.TelemetryName.Matches(f.Name)
}

// IsEventLog reports whether f is a method that starts with one of verbs, on a type
// named like a log, journal or event store. Such a log is the primary state.
func IsEventLog(f *ir.Func, verbs ...string) bool {
	owner, method, ok := strings.Cut(strings.ToLower(strings.TrimLeft(f.Name, "(*")), ").")
	return ok && slices.ContainsFunc([]string{"log", "journal", "eventstore"}, func(x string) bool { return strings.HasSuffix(owner, x) }) &&
		slices.ContainsFunc(verbs, func(v string) bool { return strings.HasPrefix(method, v) })
}

// ReadsEventLog reports whether the chain is driven by an event log reader, which
// delivers events in append order.
func (w *Finder) ReadsEventLog(way *paths.Chain) bool {
	return slices.ContainsFunc(way.Path, func(l paths.Frame) bool { return isLogReader(l.Func) }) || w.calledByLogReader(way.Path[0].Func.Symbol, 2)
}

// calledByLogReader reports whether an event log reader calls symbol, directly or
// through a method value.
func (w *Finder) calledByLogReader(symbol string, depth int) bool {
	return depth > 0 && slices.ContainsFunc(w.prog.Calls.Callers(symbol), func(c string) bool {
		f := w.prog.IR.Funcs[c]
		return isLogReader(f) || f.Synthetic && w.calledByLogReader(c, depth-1)
	})
}

func isLogReader(f *ir.Func) bool {
	return IsEventLog(f, "tail", "replay", "follow", "stream", "subscribe", "read", "rebuild", "project", "catchup")
}

// CannotReportError reports whether the reported function or one below it has no
// result that could signal failure.
func CannotReportError(w paths.Witness) bool {
	return slices.ContainsFunc(w.Path[w.Depth():], func(l paths.Frame) bool { return !lower.CanReportFailure(l.Func) })
}

// IsDeadLetter reports whether names on the call path suggest dead-lettering.
func IsDeadLetter(w paths.Witness) bool { return mentionsAny(w, "dlq", "deadletter") }

// mentionsAny reports whether a callee, constant argument or payload type on the
// call path contains one of words.
func mentionsAny(w paths.Witness, words ...string) bool {
	return anyNameContains(witnessNames(w), words)
}

func anyNameContains(names, words []string) bool {
	return slices.ContainsFunc(names, func(n string) bool {
		l := strings.ToLower(strings.NewReplacer("_", "", "-", "").Replace(n))
		return slices.ContainsFunc(words, func(x string) bool { return strings.Contains(l, x) })
	})
}

// witnessNames returns the callee names, constant arguments and payload types on
// the call path.
func witnessNames(w paths.Witness) []string {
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

// IsUserNotification reports whether names at or below the reported call suggest a
// notification to a user or a chat.
func IsUserNotification(w paths.Witness) bool {
	for i, l := range w.Path[w.Depth():] {
		if i > 0 && heuristic.NotificationPackage.Matches(lastElement(l.Func.Package)) {
			return true
		}
		names := []string{lastElement(l.Node.Text)}
		for _, a := range l.Node.Args {
			names = append(names, a.Type)
		}
		if slices.ContainsFunc(names, heuristic.NotificationName.Matches) {
			return true
		}
	}
	return false
}

func lastElement(name string) string {
	return name[strings.LastIndexAny(name, "./")+1:]
}
