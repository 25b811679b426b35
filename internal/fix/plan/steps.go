package plan

import (
	"go/token"
	"regexp"
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A plan has at most five steps of about 40 words each: up to three that make the repair, one for the
// code around it, and the check. Details go into notes below a step's code.

// otherCallers is the note for a step that changes functions which other code may call too.
const otherCallers = "Any other caller of a function that you change must behave as today."

func (p *planner) step(text, code string) { p.stepAt(token.Position{}, text, code) }

func (p *planner) stepAt(pos token.Position, text, code string) {
	p.steps = append(p.steps, finding.PlanStep{Pos: pos, Text: text, Code: code})
}

// note adds notes to the last step.
func (p *planner) note(notes ...string) {
	last := &p.steps[len(p.steps)-1]
	last.Code = annotate(last.Code, notes...)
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
