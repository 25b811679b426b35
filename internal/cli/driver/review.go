package driver

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"golang.org/x/term"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/cli/dialog"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/cli/reviewreport"
	"github.com/deliverylint/deliverylint/internal/run/answers"
	"github.com/deliverylint/deliverylint/internal/run/review"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

const reviewUsage = `Usage: deliverylint review [flags] [packages]

Review asks whether each finding is a bug, and then asks about the places that
the analysis could not decide. It stores the answers in .deliverylint-answers.yml
and in the settings; commit both files.

  fine     the failure cannot happen, or does no harm: it is not reported
  bug      it is reported until the code is repaired
  accept   it can happen and you live with it: the finding is suppressed

On a terminal, review is a dialog. Otherwise, or with -f, it lists the questions.

Listing:
  -f format       text, json, or markdown for a checklist
  -full           with -f json: include the source around the marked lines
  -new-from rev   ask only about code that changed since a git revision
  -answered       include the answered questions, to read or change the answers

Answering without the dialog (repeat the flags that listed the question):
  -fine ID        needs -reason; ID/1,3 selects sites, and the rest get a new ID
  -accept ID      needs -reason
  -bug ID         or FILE:LINE with -rule and -reason, for a bug that you found
  -reason text    why
  -rule rule      missinginbox, checkthenact, earlyack, assignstate or
                  publishoutsidetx
  -scope scope    with -fine: sites (default), topic, publisher or table
  -answers file   store many answers, all or none; - is standard input:
                  {"answers": [{"id": "...", "answer": "fine", "reason": "..."}]}
                  An answer may also have "sites": [1, 3] and "scope", or
                  "at": "FILE:LINE" and "rule" in the place of "id".
  -prune          delete the answers whose sites are gone or safe

  -C, -tags, -enable, -also, -disable, -doubtful, -config, -timeout:
      see deliverylint lint -h

Exit codes: 0 whatever the questions, 2 invalid input or incomplete analysis.
`

// reviewRun is one run of the command.
type reviewRun struct {
	options
	answered, prune bool
	// given holds the answers from the flags.
	given []review.Given
}

func runReview(ctx context.Context, env Env, args []string) (int, error) {
	r, err := parseReview(env, args)
	if err != nil {
		return exitFailed, err
	}
	positions, err := r.positions()
	if err != nil {
		return exitFailed, err
	}
	out, err := runner.Ask(ctx, r.Config, r.answered, positions...)
	if err != nil {
		return exitFailed, err
	}
	printWarnings(env.Stderr, slices.Compact(out.Warnings))
	printer := reviewreport.Printer{Paths: r.Paths(), Color: env.color(), Width: env.width(), Full: r.full, Flags: r.Flags()}
	switch {
	case r.prune:
		err = r.store(env, out.Prune, phrase.Count(out.Obsolete, "obsolete answer")+" deleted")
	case r.given != nil:
		var replies []review.Reply
		if replies, err = review.Resolve(out.Questions, out.Placed, r.given); err == nil {
			err = r.record(env, out.Questions, replies)
		}
	case r.format == "" && env.Terminal != nil && env.StdoutTerminal && len(out.Questions) > 0:
		var replies []review.Reply
		replies, err = converse(env, printer, out.Questions)
		err = errors.Join(err, r.record(env, out.Questions, replies))
	default:
		err = r.list(env, printer, out)
	}
	if err == nil {
		err = r.offerSettings(env, out.Offers)
	}
	if err != nil {
		return exitFailed, err
	}
	return complain(env, r.options, out.Problems), nil
}

// positions returns the places of the bugs that are given without a question.
func (r *reviewRun) positions() ([]review.Position, error) {
	var list []review.Position
	for _, g := range r.given {
		if g.At == "" {
			continue
		}
		p, err := g.Position(r.Abs)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", g.At, err)
		}
		list = append(list, p)
	}
	return list, nil
}

func parseReview(env Env, args []string) (*reviewRun, error) {
	r := new(reviewRun)
	var reason, rule, scope, file string
	set := flag.NewFlagSet("deliverylint review", flag.ContinueOnError)
	r.registerReading(set)
	set.StringVar(&r.format, "f", "", "")
	set.StringVar(&r.NewFrom, "new-from", "", "")
	set.BoolVar(&r.answered, "answered", false, "")
	set.BoolVar(&r.prune, "prune", false, "")
	for _, answer := range []answers.Answer{answers.Bug, answers.Fine, answers.Accept} {
		set.Func(string(answer), "", func(id string) error { r.given = append(r.given, review.Given{ID: id, Answer: answer}); return nil })
	}
	set.StringVar(&reason, "reason", "", "")
	set.StringVar(&rule, "rule", "", "")
	set.BoolVar(&r.full, "full", false, "")
	set.StringVar(&scope, "scope", "", "")
	set.StringVar(&file, "answers", "", "")
	if err := r.parse(env, set, args, func(w io.Writer) { fmt.Fprint(w, reviewUsage) }); err != nil {
		return nil, err
	}
	switch answering := r.given != nil || file != ""; {
	case r.format != "" && r.format != "text" && r.format != "json" && r.format != "markdown":
		return nil, fmt.Errorf("unknown format %q (known: text, json, markdown)", r.format)
	case r.given == nil && reason+rule+scope != "":
		return nil, errors.New("-reason, -rule and -scope need -bug, -fine or -accept")
	case r.given != nil && file != "":
		return nil, errors.New("-answers cannot be combined with -bug, -fine or -accept")
	case answering && r.prune:
		return nil, errors.New("-prune cannot be combined with answers")
	case (answering || r.prune) && r.format != "":
		return nil, errors.New("-f lists questions, so it cannot be combined with answers or -prune")
	case file != "":
		return r, r.readAnswers(env, file)
	}
	for i := range r.given {
		g := &r.given[i]
		g.Reason, g.Rule, g.Scope = reason, rule, review.Scope(scope)
		if strings.Contains(g.ID, ":") {
			g.At, g.ID = g.ID, ""
		}
	}
	return r, nil
}

func (r *reviewRun) readAnswers(env Env, name string) error {
	in := cmp.Or[io.Reader](env.Stdin, strings.NewReader(""))
	if name != standard {
		f, err := os.Open(r.Abs(name))
		if err != nil {
			return fmt.Errorf("-answers: %w", err)
		}
		defer f.Close()
		in = f
	}
	var err error
	r.given, err = review.ReadGiven(name, in)
	return err
}

func (r *reviewRun) list(env Env, printer reviewreport.Printer, out *runner.Review) error {
	switch r.format {
	case "json":
		return printer.JSON(env.Stdout, out.Questions)
	case "markdown":
		return printer.Markdown(env.Stdout, out.Questions)
	}
	if err := printer.Text(env.Stdout, out.Questions); err != nil {
		return err
	}
	text := "no questions"
	if len(out.Questions) > 0 {
		text = phrase.Count(len(out.Questions), "question")
	}
	if out.Unread+out.Assumed > 0 {
		text += fmt.Sprintf("; not asked: %s in code that was not understood, %d assumed harmless", phrase.Count(out.Unread, "site"), out.Assumed)
	}
	fmt.Fprintln(env.Stderr, text)
	if out.Obsolete > 0 {
		fmt.Fprintf(env.Stderr, "%s: %s deletes those whose sites are gone or safe\n", phrase.Count(out.Obsolete, "obsolete answer"), r.command(hint.Review, "-prune"))
	}
	if len(out.Questions) == 0 {
		return nil
	}
	var closing []string
	for _, q := range out.Questions {
		if len(q.Gaps) > 0 {
			closing = append(closing, q.ID)
		}
	}
	if len(closing) > 0 {
		fmt.Fprintln(env.Stderr, "to close the gaps, answer", strings.Join(closing, ", "))
	}
	next := r.again("-fine", "ID", "-reason", "TEXT") + " if the code is fine, -bug ID if it is a bug, or -accept ID -reason TEXT to accept the risk"
	if r.format == "" { // the user may have expected the dialog
		next = "the dialog needs a terminal, so answer with " + next
	}
	fmt.Fprintln(env.Stderr, "next: "+next)
	return nil
}

// again returns a review with args and the flags that select the questions, on which their IDs depend.
func (r *reviewRun) again(args ...string) string {
	var listing []string
	if r.NewFrom != "" {
		listing = append(listing, "-new-from", r.NewFrom)
	}
	if r.answered {
		listing = append(listing, "-answered")
	}
	return r.command(hint.Review, append(listing, args...)...)
}

// converse runs the dialog with the terminal in raw mode.
func converse(env Env, printer reviewreport.Printer, list []review.Question) ([]review.Reply, error) {
	fd := int(env.Terminal.Fd())
	state, err := term.MakeRaw(fd)
	if err != nil {
		return nil, fmt.Errorf("preparing the terminal: %w", err)
	}
	defer term.Restore(fd, state)
	t := term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{env.Terminal, env.Stdout}, "")
	if width, height, err := term.GetSize(fd); err == nil && width > 0 {
		t.SetSize(width, height)
	}
	return dialog.Ask(t, printer, list)
}

func (r *reviewRun) record(env Env, asked []review.Question, replies []review.Reply) error {
	edits, err := review.Record(replies)
	if err != nil {
		return err
	}
	if err := r.store(env, edits, phrase.Count(len(replies), "answer")+" stored"); err != nil || len(replies) == 0 {
		return err
	}
	open, split := review.Remaining(asked, replies)
	for _, id := range split {
		fmt.Fprintf(env.Stderr, "the other sites of question %s now have a new ID and new numbers\n", id)
	}
	if open {
		fmt.Fprintf(env.Stderr, "next: %s lists the open questions\n", r.again())
	} else {
		fmt.Fprintf(env.Stderr, "next: no question is open; run %s to see the findings that remain\n", r.command(hint.Lint))
	}
	return nil
}

// store writes the edits and says what was done in which files.
func (r *reviewRun) store(env Env, edits *review.Edits, done string) error {
	files, err := edits.Write()
	if err != nil {
		return fmt.Errorf("no file was changed: %w", err)
	}
	paths := r.RepoPaths()
	paths.Dir = r.Dir
	for i, file := range files {
		files[i] = paths.Show(file)
	}
	if len(files) > 0 {
		done += " in " + strings.Join(files, " and ")
	}
	fmt.Fprintln(env.Stderr, report.Printable(done))
	return nil
}
