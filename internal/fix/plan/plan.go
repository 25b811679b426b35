// Package plan tells a developer how to repair a finding by hand, and finds by dry runs what a fix still needs.
//
// The reader knows the service better than the analysis does. So a plan gives only a test, the places that the
// analysis has seen, what any repair must achieve, an example that the tests execute, and the command that
// checks the result. It writes no code for the service, invents no names, and leaves the choice among the
// possible repairs to the reader.
package plan

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/obligation"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// Add sets f.Plan to the parts of a plan that need the program; [Completed] adds the others. pkg is the
// package of f, or nil if it cannot be read. A panic leaves f without a plan and is returned as an error.
func Add(pkg *edit.Package, f *finding.Finding) error {
	err := crash.Try(func() {
		if pkg != nil && f.Rule == rulename.AssignState {
			f.OrderedBy = versionOf(pkg, f) // it also decides the example
		}
		f.Plan = &finding.Plan{Steps: ownMeans(pkg, f), Example: exampleOf(pkg, f), Automatic: routeSteps(f)}
	})
	if err != nil {
		return fmt.Errorf("the plan for %s failed: %w", f.Name(), err)
	}
	return nil
}

// ownMeans returns the places of what the service already has for such a repair.
func ownMeans(pkg *edit.Package, f *finding.Finding) (places []finding.PlanStep) {
	switch {
	case pkg == nil:
	case f.OrderedBy != "":
		return []finding.PlanStep{{Pos: f.Pos, Text: "the message has " + f.OrderedBy + ", which may order the changes"}}
	case f.Category == category.Unguarded && lacksOrder(pkg, f):
		return []finding.PlanStep{{Pos: f.Pos, Text: "no version or event time was found in the message, so its sender must add one"}}
	case f.Rule == rulename.PublishOutsideTx && !f.IsDatabaseJob:
		for _, relay := range facts.OwnRelays(pkg) {
			pos, isOwn := relay.PlaceFor(pkg)
			doubt := when(!isOwn, ", perhaps in another program; check that it reads this service's database")
			places = append(places, finding.PlanStep{Pos: pos, Text: "a relay already sends the rows of " + relay.Table + doubt})
		}
	case f.Rule == rulename.MissingInbox, f.Category == category.VolatileStore:
		for _, inbox := range facts.OwnInboxes(pkg) {
			if inbox.ID != "" && !inbox.IsForeign { // any other may hold business data, or be in another database
				places = append(places, finding.PlanStep{Pos: inbox.Pos, Text: "handled messages are already recorded in " + inbox.Table.String()})
			}
		}
	}
	return places
}

// versionOf returns the name of the version or time in the message of f, or "" if that is in doubt.
func versionOf(pkg *edit.Package, f *finding.Finding) string {
	var versions []facts.Version
	if f.Overwrite != nil {
		if write, err := facts.RowWriteOf(pkg, f); err == nil {
			versions = write.Versions()
		}
	}
	switch _, isCoarse := facts.CoarseSender(f, versions...); {
	case isCoarse: // a time in whole seconds does not order two events
		return ""
	case len(versions) > 0 && versions[0].Doubt == "":
		return versions[0].Name()
	}
	return f.OrderedBy
}

// lacksOrder reports whether nothing can order the messages of f: they show no version, and its column holds no states.
func lacksOrder(pkg *edit.Package, f *finding.Finding) bool {
	if f.Overwrite == nil || f.Overwrite.HoldsStates() || slices.ContainsFunc(f.Overwrite.Copied, heuristic.VersionColumn.Matches) {
		return false
	}
	write, err := facts.RowWriteOf(pkg, f)
	return err == nil && len(write.Versions()) == 0 && write.CheckVersionIsSet("", nil) == nil
}

// Completed returns the whole plan of f, or nil if it has none. It needs the fingerprint and all
// callers, which are known only when all findings are. The check runs on the given package patterns.
// doc is the source of the page of the finding's rule.
func Completed(f *finding.Finding, patterns []string, doc string) *finding.Plan {
	if f.Plan == nil {
		return nil
	}
	plan := *f.Plan
	plan.Steps = slices.Concat([]finding.PlanStep{test(f)}, placesOf(f), routeOf(f), changesOf(f), plan.Steps,
		[]finding.PlanStep{requirements(f)}, withGeneralExample(plan.Example, f, doc), []finding.PlanStep{check(f, patterns)})
	if len(f.ServiceCalls) > 0 || f.InHelper != nil && f.Cause.Line > 0 {
		plan.Cautions = []string{"The fault is in shared code, so a change there affects each service or handler that uses it."}
	}
	if f.InMemory {
		plan.Cautions = append(plan.Cautions, "A guard in memory ends the finding, but the check cannot prove it, so test it.")
	}
	enable := f.Rule
	if f.Optional || f.OnRequest {
		enable = f.Name()
	}
	// Unlike the check, this command needs no git revision. Scripts rely on that.
	plan.Command = hint.Lint.With("-sites", "-enable", enable).On("./...")
	plan.Expect = "If the fix is not verified, this command gives the reason for each site."
	return &plan
}

// check returns the step that has a repair of f checked. Only a finding of HEAD can be shown to be repaired.
// Any other fails the comparison as long as it is reported.
func check(f *finding.Finding, patterns []string) finding.PlanStep {
	if f.IsUncommitted {
		return finding.PlanStep{
			Text:    "Check it before you commit (HEAD lacks the finding, so a pass shows only that it is gone):",
			Command: new(f.Lint("-compare", "HEAD").On(patterns...)),
		}
	}
	return finding.PlanStep{
		Text:    "Check it before you commit (the check covers only a part of the list above):",
		Command: new(f.Lint("-compare", "HEAD", "-require-repaired", finding.ID(f.Fingerprint)).On(patterns...)),
	}
}

// placesOf returns the steps of f that have a position, after its own place if that is none of them.
func placesOf(f *finding.Finding) (places []finding.PlanStep) {
	for _, s := range slices.Concat(f.Lead, f.Flow) {
		if s.Pos.IsValid() {
			places = append(places, finding.PlanStep{Pos: s.Pos, Text: s.Message})
		}
	}
	if !slices.ContainsFunc(places, func(s finding.PlanStep) bool { return s.Pos.Filename == f.Pos.Filename && s.Pos.Line == f.Pos.Line }) {
		places = slices.Insert(places, 0, finding.PlanStep{Pos: f.Pos, Text: "the finding is reported here"})
	}
	return places
}

// routeOf returns a step that takes apart the topic of an AMQP publish, which a report writes as exchange/key.
func routeOf(f *finding.Finding) []finding.PlanStep {
	exchange, key, hasBoth := strings.Cut(f.Topic, "/")
	isAMQP := slices.Contains([]string{"github.com/rabbitmq/amqp091-go", "github.com/streadway/amqp"}, f.BrokerClient)
	if f.Rule != rulename.PublishOutsideTx || !isAMQP || !hasBoth || !finding.IsResolvedTopic(f.Topic) {
		return nil
	}
	text := fmt.Sprintf("%q stands for the exchange %q and the routing key %q; the Topic of a stored message is that key alone", f.Topic, exchange, key)
	return []finding.PlanStep{{Pos: f.Pos, Text: text}}
}

// changesOf returns a step for each call that makes a change of f, if there are several changes.
func changesOf(f *finding.Finding) (places []finding.PlanStep) {
	if len(f.Changes) < 2 {
		return nil
	}
	for _, ofCall := range slicex.Group(f.Changes, func(c finding.Change) token.Position { return c.Call }) {
		var tables []string
		for _, c := range ofCall {
			if table := cmp.Or(c.Table, "an unknown table"); !slices.Contains(tables, table) {
				tables = append(tables, table)
			}
		}
		places = append(places, finding.PlanStep{Pos: ofCall[0].Call, Text: "the event must commit with this change of " + strings.Join(tables, ", ")})
	}
	return places
}

// requirements returns the step that lists what a repair of f must achieve, one on each line.
func requirements(f *finding.Finding) finding.PlanStep {
	return finding.PlanStep{Text: "A fix must ensure that:\n- " + strings.Join(obligation.Required(f), "\n- ")}
}

// test returns the first step. Its command stands apart, so that it can be copied.
func test(f *finding.Finding) finding.PlanStep {
	if f.Test == "" {
		return finding.PlanStep{Text: "test: " + obligation.KindOf(f).Unchecked(obligation.FactsOf(f)).Test}
	}
	return finding.PlanStep{Text: "test: " + obligation.UseLibrary + ":", Code: f.Test.Command()}
}
