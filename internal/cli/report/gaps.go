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

type jsonGap struct {
	Kind     deliverylint.GapKind `json:"kind"`
	Subject  string               `json:"subject"`
	File     string               `json:"file"`
	Line     int                  `json:"line"`
	Sites    int                  `json:"sites"`
	Message  string               `json:"message"`
	Advice   string               `json:"advice"`
	Settings string               `json:"settings"`
	Major    bool                 `json:"major"`
}

func (j jsonWriter) gap(g deliverylint.Gap) jsonGap {
	return jsonGap{g.Kind, g.Subject, j.opts.Paths.Show(g.Pos.Filename), g.Pos.Line, g.Sites, g.Message, g.Advice, g.Settings, g.Major}
}
