// Package dialog asks the questions of a review on a terminal.
package dialog

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"golang.org/x/term"

	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/cli/reviewreport"
	"github.com/deliverylint/deliverylint/internal/run/answers"
	"github.com/deliverylint/deliverylint/internal/run/review"
)

// Ask shows the questions in turn on t, which must be in raw mode, and returns the
// replies. Quitting, Ctrl-C and Ctrl-D end it early with the replies so far.
func Ask(t *term.Terminal, printer reviewreport.Printer, list []review.Question) ([]review.Reply, error) {
	d := &dialog{t: t, printer: printer, list: list}
	err := d.run()
	if errors.Is(err, io.EOF) {
		t.SetPrompt("")
		_, err = fmt.Fprintln(t) // leave the line of the prompt
	}
	return d.replies(), err
}

type dialog struct {
	t       *term.Terminal
	printer reviewreport.Printer
	list    []review.Question
	// history holds the steps so far; undo drops the last one.
	history []step
}

// A step is a reply to some sites of a question. It has no answer if they were skipped.
type step struct {
	question int
	reply    review.Reply
}

func (d *dialog) replies() []review.Reply {
	var out []review.Reply
	for _, s := range d.history {
		if s.reply.Answer != "" {
			out = append(out, s.reply)
		}
	}
	return out
}

// next returns the first question that has open sites, with their numbers.
func (d *dialog) next() (question int, open []int) {
	for i := range d.list {
		open = (&review.Reply{Question: &d.list[i]}).Selected()
		for _, s := range d.history {
			if s.question == i {
				open = slices.DeleteFunc(open, func(n int) bool { return slices.Contains(s.reply.Sites, n) })
			}
		}
		if len(open) > 0 {
			return i, open
		}
	}
	return len(d.list), nil
}

func (d *dialog) run() error {
	shown := -1
	for {
		i, open := d.next()
		prompt := "Done. [enter] save, [u]ndo: "
		if i < len(d.list) {
			if i != shown {
				if i > 0 && d.list[i-1].HasFindings() && !d.list[i].HasFindings() {
					d.say("")
					d.say("That was the last finding. The other questions may reveal more bugs; q saves and quits.")
				}
				fmt.Fprint(d.t, "\n"+d.printer.Question(&d.list[i], i+1, len(d.list)))
			}
			prompt = fmt.Sprintf("%d/%d [f]ine, [b]ug, [a]ccept, [s]kip, [u]ndo, [q]uit: ", i+1, len(d.list))
			if len(open) < len(d.list[i].Sites) {
				d.say(fmt.Sprintf("Still open: sites %v", open))
			}
		}
		shown = i
		word, err := d.read(prompt)
		switch word = strings.ToLower(word); {
		case err != nil:
			return err
		case word == "q" || word == "quit" || word == "" && i == len(d.list):
			return nil
		case word == "u" || word == "undo":
			d.undo()
		case i == len(d.list):
		case word == "s" || word == "skip":
			d.history = append(d.history, step{i, review.Reply{Sites: open}})
		case reasonPrompts[review.ParseAnswer(word)] != "":
			err = d.answer(i, open, review.ParseAnswer(word))
		default:
			d.say("f: it cannot happen, or does no harm. b: it is a bug to fix. a: it is a bug that you live with.")
			d.say("Quitting keeps the answers so far.")
		}
		if err != nil {
			return err
		}
	}
}

func (d *dialog) undo() {
	if len(d.history) == 0 {
		d.say("Nothing to undo.")
		return
	}
	d.history = d.history[:len(d.history)-1]
}

var reasonPrompts = map[answers.Answer]string{
	answers.Fine: "Why is it fine? ", answers.Accept: "Why do you accept it? ", answers.Bug: "Note (optional): ",
}

// answer asks for the details of an answer and adds it, unless it contradicts an earlier one.
func (d *dialog) answer(question int, open []int, answer answers.Answer) (err error) {
	r := review.Reply{Question: &d.list[question], Sites: open, Answer: answer, Scope: review.ScopeSites}
	if len(open) > 1 {
		if r.Sites, err = d.chooseSites(r.Question, open); err != nil {
			return err
		}
	}
	for r.Reason, err = d.read(reasonPrompts[answer]); err == nil && answer.Check(r.Reason) != nil; {
		r.Reason, err = d.read("A reason is needed: ")
	}
	if err != nil {
		return err
	}
	if answer == answers.Fine && len(r.Question.Scopes) > 1 {
		if r.Scope, err = d.chooseScope(r.Question); err != nil {
			return err
		}
	}
	if _, mistake := review.Record(append(d.replies(), r)); mistake != nil {
		d.say("Not recorded: " + mistake.Error())
		return nil
	}
	d.history = append(d.history, step{question, r})
	return nil
}

func (d *dialog) chooseSites(q *review.Question, open []int) ([]int, error) {
	for {
		text, err := d.read("Which sites? Numbers, or [enter] for all: ")
		if err != nil || text == "" {
			return open, err
		}
		sites, mistake := review.ParseSites(q, text)
		if len(sites) > 0 {
			return sites, nil
		}
		if mistake != nil {
			d.say(mistake.Error())
		}
	}
}

func (d *dialog) chooseScope(q *review.Question) (review.Scope, error) {
	for i, scope := range q.Scopes {
		d.say(fmt.Sprintf("  %d %s: %s", i+1, scope, q.Meaning(scope)))
	}
	for {
		text, err := d.read("How far does that hold? [1]: ")
		if err != nil || text == "" {
			return review.ScopeSites, err
		}
		for i, scope := range q.Scopes {
			if text == fmt.Sprint(i+1) || text == string(scope) {
				return scope, nil
			}
		}
	}
}

func (d *dialog) say(text string) { fmt.Fprintln(d.t, report.Printable(text)) }

func (d *dialog) read(prompt string) (string, error) {
	d.t.SetPrompt(prompt)
	line, err := d.t.ReadLine()
	if errors.Is(err, term.ErrPasteIndicator) {
		err = nil
	}
	return strings.TrimSpace(line), err
}
