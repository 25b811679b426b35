package driver

import (
	"bufio"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/run/review"
)

// offerSettings shows the settings that would give findings a fix. On a terminal, it stores
// those for which the user picks a candidate.
func (r *reviewRun) offerSettings(env Env, offers []review.Offer) error {
	if r.prune || r.given != nil || r.format == "json" || r.format == "markdown" {
		return nil
	}
	var input *bufio.Scanner
	if r.format == "" && env.Terminal != nil && env.StdoutTerminal {
		input = bufio.NewScanner(env.Terminal)
	}
	for _, o := range offers {
		fmt.Fprintln(env.Stderr, report.Printable("for the fix of "+phrase.Count(o.Findings, "finding")+", "+o.Next()))
		if input == nil || !o.IsChoice() {
			continue
		}
		fmt.Fprintln(env.Stderr, o.Caveat)
		choice, ok := chooseCandidate(env, input, o.Candidates)
		if !ok {
			continue
		}
		edits, err := o.Accept(choice)
		if err == nil {
			err = r.store(env, edits, "1 setting stored")
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// chooseCandidate asks for a candidate by its name or number, until it gets one or an empty line.
func chooseCandidate(env Env, input *bufio.Scanner, candidates []string) (string, bool) {
	var prompt strings.Builder
	for i, name := range candidates {
		fmt.Fprintf(&prompt, "[%d] %s, ", i+1, report.Printable(name))
	}
	for {
		fmt.Fprint(env.Stderr, prompt.String()+"[enter] skip: ")
		if !input.Scan() {
			return "", false
		}
		text := strings.TrimSpace(input.Text())
		switch n, _ := strconv.Atoi(text); {
		case text == "":
			return "", false
		case 1 <= n && n <= len(candidates):
			return candidates[n-1], true
		case slices.Contains(candidates, text):
			return text, true
		}
	}
}
