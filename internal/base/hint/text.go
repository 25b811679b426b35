package hint

import (
	"reflect"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// A Text is prose that may mention commands. The two are kept apart, so that prose which
// quotes the user's code is never taken for a command.
type Text []Part

// A Part is some prose, and the command that follows it, if any.
type Part struct {
	Prose   string
	Command *Command
}

// Say returns a text that starts with prose.
func Say(prose string) Text { return Text{{Prose: prose}} }

// Say returns t followed by prose.
func (t Text) Say(prose string) Text { return append(slices.Clip(t), Part{Prose: prose}) }

// Run returns t followed by c.
func (t Text) Run(c Command) Text { return append(slices.Clip(t), Part{Command: &c}) }

// Quote returns t followed by c in backticks.
func (t Text) Quote(c Command) Text { return t.Say("`").Run(c).Say("`") }

// Equal reports whether t and other read the same in every run.
func (t Text) Equal(other Text) bool { return reflect.DeepEqual(t, other) }

// MapProse returns t with edit applied to its prose.
func (t Text) MapProse(edit func(string) string) Text {
	return slicex.Map(t, func(p Part) Part { return Part{edit(p.Prose), p.Command} })
}

// Render returns t with each command as [Flags.Line] prints it.
func (f Flags) Render(t Text) string {
	var b strings.Builder
	for _, p := range t {
		b.WriteString(p.Prose)
		if p.Command != nil {
			b.WriteString(f.Line(*p.Command))
		}
	}
	return b.String()
}
