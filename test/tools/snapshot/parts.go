package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// A part is one aspect of a command's output. It is rendered as lines that each
// name their position, so that they can be compared in any order.
type part struct {
	name    string
	command build.Command
	lines   func(output string) ([]string, error)
}

// selectParts returns the parts named in a comma-separated list.
func selectParts(names string) ([]part, error) {
	all := []part{
		reportPart("findings", findings),
		reportPart("fingerprints", fingerprints),
		reportPart("messages", messages),
		reportPart("fixes", fixes),
		reportPart("verdicts", verdicts),
		{"handlers", build.Handlers, handlers},
		{"effects", build.Effects, effects},
		{"vet", build.Vet, diagnostics},
	}
	var parts []part
	for name := range strings.SplitSeq(names, ",") {
		i := slices.IndexFunc(all, func(p part) bool { return p.name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown part %q (-h lists the parts)", name)
		}
		parts = append(parts, all[i])
	}
	return parts, nil
}

func reportPart(name string, lines func(*build.Report) []string) part {
	return part{name, build.Lint, func(output string) ([]string, error) {
		r, err := build.ParseReport(output)
		if err != nil {
			return nil, err
		}
		return lines(r), nil
	}}
}

func heading(f build.Finding) string { return fmt.Sprintf("%s:%d %s", f.Position, f.Column, f.Rule) }

// findings renders findings and load errors without their wording.
func findings(r *build.Report) (lines []string) {
	for _, f := range r.Findings {
		var steps []build.Position
		for _, step := range f.Flow {
			steps = append(steps, step.Position)
		}
		lines = append(lines, fmt.Sprintf("%s %s (%s) in %s, steps %s", heading(f), f.Tier, f.Evidence, f.Function, steps))
	}
	for _, e := range r.Errors {
		lines = append(lines, fmt.Sprintf("%s not analyzed", e.Position))
	}
	return lines
}

func fingerprints(r *build.Report) (lines []string) {
	for _, f := range r.Findings {
		lines = append(lines, heading(f)+" "+f.Fingerprint)
	}
	return lines
}

func messages(r *build.Report) (lines []string) {
	for _, f := range r.Findings {
		lines = append(lines, heading(f)+": "+f.Message)
		for i, step := range f.Flow {
			lines = append(lines, fmt.Sprintf("%s step %d: %s", heading(f), i+1, step.Message))
		}
	}
	for _, e := range r.Errors {
		lines = append(lines, fmt.Sprintf("%s: %q", e.Position, e.Message))
	}
	return lines
}

func fixes(r *build.Report) (lines []string) {
	for _, f := range r.Findings {
		for _, fix := range slices.Concat(f.Fixes, f.UnsafeFixes) {
			lines = append(lines, heading(f)+" "+oneLine(string(fix)))
		}
	}
	return lines
}

func verdicts(r *build.Report) (lines []string) {
	for _, s := range r.Sites {
		line := fmt.Sprintf("%s:%d %s %s", s.Position, s.Column, s.Rule, s.Verdict)
		for _, reason := range s.Reasons {
			line += " " + reason.Code
		}
		if s.Suppressed {
			line += " (suppressed)"
		}
		lines = append(lines, line)
	}
	return lines
}

func handlers(output string) (lines []string, err error) {
	var doc struct{ Handlers []json.RawMessage }
	if err := json.Unmarshal([]byte(output), &doc); err != nil {
		return nil, fmt.Errorf("malformed list of handlers: %w", err)
	}
	for _, h := range doc.Handlers {
		lines = append(lines, oneLine(string(h)))
	}
	return lines, nil
}

// effects prefixes each indented line with the heading of its function.
func effects(output string) (lines []string, err error) {
	var function string
	for line := range strings.Lines(output) {
		if text := oneLine(line); strings.HasPrefix(line, " ") {
			lines = append(lines, function+": "+text)
		} else if text != "" {
			function = text
			lines = append(lines, text)
		}
	}
	return lines, nil
}

// diagnostics drops the package headings from the output of go vet.
func diagnostics(output string) (lines []string, err error) {
	for line := range strings.Lines(output) {
		if !strings.HasPrefix(line, "#") {
			lines = append(lines, oneLine(line))
		}
	}
	return lines, nil
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
