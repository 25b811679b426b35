package check

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file holds the call paths and reports that the rules about producers share.

// PublishPaths extends start, which ends in a publish, through the callers of the
// functions that only wrap it. There is at least one result. If there are too many,
// the reason says so.
func (p *Pass) PublishPaths(start ...ir.Call) (all [][]ir.Call, truncated verdict.Reason) {
	for queue := [][]ir.Call{start}; len(queue) > 0; queue = queue[1:] {
		path, f, before := queue[0], queue[0][0].Func, len(queue)
		for _, caller := range p.Prog.Calls.Edges().Callers[f] {
			switch {
			case !p.wrapsPublish(path[0]) || paths.OnPath(path, caller.Func):
			case len(path) > 1 && passesOtherType(caller.Node, path[0].Node, path[1].Func):
			case caller.Func.Synthetic && !p.HasCaller(caller.Func):
			case f.ErrResult >= 0 && !caller.Node.ErrResult: // f is only registered here
			case len(all)+len(queue) > limit.PublishPaths.Max():
				p.Limits.Record(limit.PublishPaths, f.Symbol)
				truncated = p.reached(limit.PublishPaths, start[0].Func)
			default:
				queue = append(queue, append([]ir.Call{caller}, path...))
			}
		}
		if len(queue) == before {
			all = append(all, path)
		}
	}
	return all, truncated
}

// passesOtherType reports whether call is a method call on a parameter to which outer
// passes a type other than the receiver of method.
func passesOtherType(outer, call *ir.Node, method *ir.Func) bool {
	if call.Iface == "" || !method.Method || call.Args[0].Kind != ir.ValueParam || call.Args[0].Index >= len(outer.ArgTypes()) {
		return false
	}
	passed := ir.WithoutTypeArgs(outer.ArgTypes()[call.Args[0].Index])
	return passed != "" && !strings.HasSuffix(passed, "."+method.Params[0].Type)
}

// wrapsPublish reports whether the function of a publishing call acts on behalf of its
// callers, rather than for a change, message, request or timer of its own.
func (p *Pass) wrapsPublish(at ir.Call) bool {
	f := at.Func
	if f.Synthetic || !p.Prog.IR.Own[f.Package] {
		return true
	}
	isWorker := at.Node.InLoop && f.Any(func(n *ir.Node) bool { return n.InLoop && len(n.Consumed()) > 0 && n.ID < at.Node.ID })
	return p.Prog.Summary.Reach(f.Symbol)&(ir.Writes|ir.Reads|ir.Receives) == 0 && !isWorker && !p.Prog.IsEntry(f)
}

// NonEvent returns a reason if the subject of a publish, or the names of all its topics,
// suggest that the message is a log entry or telemetry.
func NonEvent(path []ir.Call, topics []ir.Text) verdict.Reason {
	var m heuristic.Match
	for _, t := range topics {
		names := guard.TopicNames([]ir.Text{t})
		if m = cmp.Or(heuristic.TelemetryName.Find(names...), heuristic.LogName.Find(names...)); !m.OK() {
			break
		}
	}
	return cmp.Or(m, guard.AuditLogName(path), guard.TelemetryName(paths.Witness{Path: path})).Reason(verdict.TelemetryName)
}

// SettingSite returns the site of a producer's setting.
func (p *Pass) SettingSite(s producer.Setting) Site {
	f := cmp.Or(p.Prog.IR.Funcs[s.Func], p.Prog.IR.Funcs[s.Client.Func])
	return Site{Kind: verdict.Producer, At: ir.Call{Func: f, Node: &ir.Node{Pos: s.Pos, Text: s.Name}}}
}

// ReportSetting reports a setting once for all the publishes that it affects. Each
// element of affected is a call path to one of them.
func (p *Pass) ReportSetting(s producer.Setting, category, message string, affected [][]ir.Call) {
	p.ReportShared(p.SettingSite(s), p.SettingFinding(s, category, message, affected), affected)
}

// SettingFinding returns the finding that [Pass.ReportSetting] reports.
func (p *Pass) SettingFinding(s producer.Setting, category, message string, affected [][]ir.Call) finding.Finding {
	f := NewFinding(p.SettingSite(s).At, p.rule, category, message)
	f.Flow = []finding.Step{{Pos: f.Pos, Message: "the producer is configured here"}}
	for _, path := range affected {
		at := path[len(path)-1]
		step := finding.Step{Pos: at.Node.Pos.Start(), Message: at.Node.Text + " publishes through that producer"}
		if p.IsOwn(at.Func) && !slices.Contains(f.Flow, step) {
			f.Flow = append(f.Flow, step)
		}
	}
	if s.Rule.Fix != "" {
		f.Option = &finding.Option{Package: s.Client.Constructor.Package, Name: s.Name, Value: s.Rule.Fix, Default: s.Default}
	}
	return f
}

// ReportShared reports a violation that several call paths share. If its site is out of
// scope, each path is recorded as unknown instead.
func (p *Pass) ReportShared(s Site, f finding.Finding, affected [][]ir.Call) {
	s.Sends = affected
	p.Report(s, f)
	for _, path := range affected {
		s.Calls = path
		if p.decide(decision{site: s}); !p.InScope(s.At.Func) {
			p.Add(PublishSite(path), verdict.FaultElsewhere.With(f.Message))
		}
	}
}

// PublishSite returns the site at the start of a call path to a publish.
func PublishSite(path []ir.Call) Site {
	return Site{Kind: verdict.Publish, At: path[0], Calls: path}
}
