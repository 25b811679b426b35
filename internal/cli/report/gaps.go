package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
)

// maxBriefGaps bounds the gaps that are printed unless all are requested.
const maxBriefGaps = 3

// WriteGaps prints the first major gaps, in two lines each. With opts.Unknown it prints all
// gaps, and how to close them.
func WriteGaps(w io.Writer, list []deliverylint.Gap, opts Options) {
	if opts.Unknown {
		writeGapsInFull(w, list, opts)
		return
	}
	list = slices.DeleteFunc(slices.Clone(list), func(g deliverylint.Gap) bool { return !g.Major })
	for _, g := range list[:min(len(list), maxBriefGaps)] {
		advice := "    to do: " + Printable(briefAdvice(g))
		if g.Command == "" { // a wrapped command could not be pasted
			advice = opts.Fit(advice, "    ")
		}
		fmt.Fprintf(w, "%s\n%s\n", opts.Fit(Printable(gapHeading(g, opts)), "    "), advice)
	}
}

func gapHeading(g deliverylint.Gap, opts Options) string {
	return fmt.Sprintf("not checked: %s (%s)", g.Message, textWriter{opts}.line(g.Pos))
}

func briefAdvice(g deliverylint.Gap) string {
	switch {
	case g.Command != "":
		return g.Command
	case g.Settings != "":
		return "add the settings that -unknown prints to .deliverylint.yml"
	case g.Kind == deliverylint.GapNoHandlers, g.Kind == deliverylint.GapClient:
		return "put `//deliverylint:handler` above each handler; -unknown lists its options"
	}
	return g.Advice
}

func writeGapsInFull(w io.Writer, list []deliverylint.Gap, opts Options) {
	wrap := func(text, indent string) {
		fmt.Fprintln(w, strings.Join(Wrap(Printable(text), indent, "    ", opts.width()), "\n"))
	}
	for _, g := range list {
		wrap(gapHeading(g, opts), "")
		switch {
		case g.Command != "": // a wrapped command could not be pasted
			wrap("to do: "+strings.TrimSuffix(g.Advice, " `"+g.Command+"`"), "    ")
			fmt.Fprintln(w, "      "+Printable(g.Command))
		case g.Settings == "":
			wrap("to do: "+g.Advice, "    ")
		default:
			wrap("to do: merge this into .deliverylint.yml; "+g.Advice+":", "    ")
			for line := range strings.SplitSeq(strings.TrimSuffix(g.Settings, "\n"), "\n") {
				fmt.Fprintln(w, "      "+Printable(line))
			}
		}
	}
}

// A jsonGap is code that could not be checked.
type jsonGap struct {
	// The cause: `no-handlers`, `dead-handlers`, `memory`, `no-publishes`, `client`, `ack-mode`, `library`, `callee`,
	// `guess`, `statement`, `schema`, `value` or `limit`.
	Kind deliverylint.GapKind `json:"kind"`
	// The function, library or table concerned.
	Subject string `json:"subject"`
	File    string `json:"file"`
	Line    int    `json:"line"`
	// The number of sites concerned.
	Sites int `json:"sites"`
	// What was not checked.
	Message string `json:"message"`
	// How to get the code checked.
	Advice string `json:"advice"`
	// The setting that would get the code checked, if there is one.
	Settings string `json:"settings"`
	// True if a whole publisher, handler or store was not checked.
	Major bool `json:"major"`
}

func (j jsonWriter) gap(g deliverylint.Gap) jsonGap {
	return jsonGap{g.Kind, g.Subject, j.opts.Paths.Show(g.Pos.Filename), g.Pos.Line, g.Sites, g.Message, g.Advice, g.Settings, g.Major}
}
