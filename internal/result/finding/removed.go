package finding

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// RemovedCategory names the findings about a protection that a change has removed. Only a
// comparison of revisions has them.
const RemovedCategory = "removed"

// RemovedNames returns that category of each rule that has it.
func RemovedNames() []string {
	var names []string
	for _, rule := range []string{
		rulename.PublishOutsideTx, rulename.CheckThenAct, rulename.MissingInbox,
		rulename.AssignState, rulename.EarlyAck, rulename.OutboxRelay,
	} {
		names = append(names, rule+"/"+RemovedCategory)
	}
	return names
}

// IsRemovedName reports whether name is among the [RemovedNames].
func IsRemovedName(name string) bool { return slices.Contains(RemovedNames(), name) }

// AcceptsRemoval reports whether a comment accepts the removal of a protection at the place of f.
// One edit may concern several rules, so the category of any rule will do.
func (ig *Ignores) AcceptsRemoval(f *Finding) bool {
	return slices.ContainsFunc(ig.byFile[f.Pos.Filename], func(d *directive) bool {
		return d.covers(f) && slices.ContainsFunc(d.names, IsRemovedName)
	})
}

// AcceptsRemovalInSQL reports whether a line of SQL ends in such a comment, with a reason.
func AcceptsRemovalInSQL(line string) bool {
	_, comment, _ := strings.Cut(line, "--")
	d := parseDirective("//"+strings.TrimSpace(comment), nil)
	return d != nil && d.flaw == "" && slices.ContainsFunc(d.names, IsRemovedName)
}
