package plan

import (
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file keeps a plan short enough to be read.
//
// A plan has at most five steps of at most 40 words each, and the last is the check. A planner adds
// up to three steps that make the repair, and any number of cautions, each of which lists the places
// that need some care. A caution is a step of its own while there is room. The others share one
// step, in which each place has the short form of its instruction.

// maxRepairSteps is the number of steps before the check.
const maxRepairSteps = 4

// A draft is a step, or a caution if it has lines.
type draft struct {
	finding.PlanStep
	lines []string
	// brief is what to do at each of the lines, or "" if they say that themselves.
	brief string
}

func (d draft) isCaution() bool { return len(d.lines) > 0 }

func (p *planner) step(text, code string) { p.stepAt(token.Position{}, text, code) }

func (p *planner) stepAt(pos token.Position, text, code string) {
	p.drafts = append(p.drafts, draft{PlanStep: finding.PlanStep{Pos: pos, Text: text, Code: code}})
}

// stepOver adds a step about the lines, if there are any.
func (p *planner) stepOver(text string, lines []string) {
	if len(lines) > 0 {
		p.step(text, listing(lines))
	}
}

// caution adds a caution about the lines, if there are any.
func (p *planner) caution(text, brief string, lines []string) {
	if lines = distinct(lines); len(lines) > 0 {
		p.drafts = append(p.drafts, draft{finding.PlanStep{Text: text, Code: listing(lines)}, lines, brief})
	}
}

// steps returns the drafts as steps. If they are too many, the last cautions become one.
func (p *planner) steps() []finding.PlanStep {
	drafts := slices.Clone(p.drafts)
	if excess := len(drafts) - maxRepairSteps; excess > 0 {
		var lines []string
		first := len(drafts)
		for i := len(drafts) - 1; i >= 0 && excess >= 0; i-- {
			if d := drafts[i]; d.isCaution() {
				lines, first = slices.Concat(d.briefLines(), lines), i
				drafts = slices.Delete(drafts, i, i+1)
				excess--
			}
		}
		shared := finding.PlanStep{Text: "Check these places too, or the repair may do harm:", Code: strings.Join(lines, "\n")}
		if slices.ContainsFunc(drafts[:first], func(d draft) bool { return !d.isCaution() }) {
			first = len(drafts) // it must not come between the steps of the repair
		}
		drafts = slices.Insert(drafts, first, draft{PlanStep: shared})
	}
	var steps []finding.PlanStep
	for _, d := range drafts {
		steps = append(steps, d.PlanStep)
	}
	return steps
}

// briefLines returns the lines of a caution, each with its instruction.
func (d draft) briefLines() (lines []string) {
	for line := range strings.SplitSeq(d.Code, "\n") {
		lines = append(lines, line+when(d.brief != "", "; "+d.brief))
	}
	return lines
}

var startsWithSQL = regexp.MustCompile(`(?i)^\s*(-- |(select|insert|update|delete|create|alter|with|where)\s)`)

// annotate appends the notes to code, as comments in its language. Empty notes are left out.
func annotate(code string, notes ...string) string {
	opener := "// "
	if startsWithSQL.MatchString(code) {
		opener = "-- "
	}
	for _, note := range distinct(notes) {
		code += "\n" + opener + note
	}
	return strings.TrimPrefix(code, "\n")
}
