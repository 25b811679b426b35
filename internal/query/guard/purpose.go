package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file infers the purpose of a call from the names on its call path. A
// match can suppress a finding but never makes a site safe.

// AuditLogName finds a name on the call path that suggests a log or audit entry. There is
// none if the word belongs to the domain, as in CreateFlightLog(e FlightLogChanged).
func AuditLogName(path []ir.Call) heuristic.Match {
	isDomainEvent := func(p ir.Param) bool { return heuristic.LogSubject(p.Type) != "" }
	writesState := func(e *ir.Effect) bool { return e.Auxiliary.IsState }
	if slices.ContainsFunc(path, func(l ir.Call) bool {
		return slices.ContainsFunc(l.Func.Params, isDomainEvent) || l.Node.HasEffect(writesState)
	}) {
		return heuristic.Match{}
	}
	for _, l := range path {
		if m := heuristic.LogName.Find(l.Func.Name, l.Node.Text, l.Node.Iface[strings.LastIndexByte(l.Node.Iface, '/')+1:]); m.OK() {
			return m
		}
	}
	return heuristic.Match{}
}

// MailName finds a name on the call path that suggests sending email.
func MailName(w paths.Witness) heuristic.Match {
	return heuristic.MailName.Find(witnessNames(w)...)
}

// TelemetryName finds a name on the call path that suggests metrics or cache invalidation.
func TelemetryName(w paths.Witness) heuristic.Match {
	return heuristic.TelemetryName.Find(witnessNames(w)...)
}

// IsTelemetryFunc reports whether the name of f suggests metrics or cache
// invalidation. A decorator such as (metricsMiddleware).Save does the work of the
// method that it wraps, so only the method's name counts.
func IsTelemetryFunc(f *ir.Func) bool {
	if !heuristic.TelemetryName.Matches(f.Name) {
		return false
	}
	method := lastElement(f.Name)
	decorates := f.Any(func(n *ir.Node) bool { return n.Iface != "" && n.Method == method })
	return !decorates || heuristic.TelemetryName.Matches(method)
}

// CannotReportError reports whether the reported function or one below it has no
// result that could signal failure.
func CannotReportError(w paths.Witness) bool {
	return slices.ContainsFunc(w.Path[w.Depth():], func(l ir.Call) bool { return !classify.CanReportFailure(l.Func) })
}

// DeadLetterName finds a name on the call path that suggests a dead letter.
func DeadLetterName(w paths.Witness) heuristic.Match {
	return heuristic.DeadLetterName.Find(witnessNames(w)...)
}

// witnessNames returns the callee names, constant arguments and payload types on
// the call path.
func witnessNames(w paths.Witness) []string {
	var names []string
	for i, l := range w.Path {
		names = append(names, l.Node.Text)
		// Only the table tells the purpose of a statement. Any table may have a column such as last_heartbeat.
		isStatement := false
		for j := range l.Node.Effects {
			if e := &l.Node.Effects[j]; e.Statement != nil {
				names, isStatement = append(names, e.Table), true
			}
		}
		for j, a := range l.Node.Args {
			if a.Kind == ir.ValueConst && !isStatement {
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

// NotificationName finds a name at or below the reported call that suggests a
// notification to a user or a chat.
func NotificationName(w paths.Witness) heuristic.Match {
	for _, l := range w.Path[w.Depth():] {
		names := []string{lastElement(l.Node.Text)}
		for _, a := range l.Node.Args {
			names = append(names, a.Type)
		}
		if m := heuristic.NotificationName.Find(names...); m.OK() {
			return m
		}
	}
	return heuristic.Match{}
}

func lastElement(name string) string {
	return name[strings.LastIndexAny(name, "./")+1:]
}
