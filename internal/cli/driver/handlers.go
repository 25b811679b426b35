package driver

import (
	"cmp"
	"context"
	"fmt"
	"go/token"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

const handlersUsage = `Usage: deliverylint handlers [flags] [packages]

Handlers lists the functions that receive messages, with their broker, how they
acknowledge, and what happens after an error. A dash marks an unknown value.

If a write or publish of the handler fails, the message is:

  redeliver   delivered or tried again
  forward     published to another queue
  reject      given up; a dead-letter queue gets it, if there is one
  drop, skip  acknowledged or passed over

If that depends on the call that fails, the column has each answer.

The column "sites" counts as -sites does. JSON also counts the optional rules.

The rules for consumers check only these handlers and the code that they call.
If a handler is missing, put //deliverylint:handler above its function.

  -f format   text (default) or json
  -C, -tags, -test, -all, -enable, -also, -disable, -doubtful, -config:
      see deliverylint lint -h
`

// A handler is a message handler. `deliverylint handlers -f json` prints `{"version": 1, "handlers": [...]}` with
// one such object for each handler.
type handler struct {
	File string `json:"file"`
	Line int    `json:"line"`
	// The name of the handler.
	Function string `json:"function"`
	// The import path of the handler's package.
	Package string `json:"package"`
	// The broker, such as `kafka`.
	Broker string `json:"broker"`
	// How a message is acknowledged: `return`, `explicit`, `auto`, `offset`, `none`, or `response` for a webhook.
	Ack string `json:"ack"`
	// What the client library does by default if the handler fails.
	OnError string `json:"onError"`
	// What the code does if a write or a publish fails: `redeliver`, `forward`, `reject`, `drop`, `skip` or `unknown`.
	Reactions []string `json:"reactions"`
	// How the handler was found: `registration`, `interface`, `loop`, `webhook`, `directive`, or `dispatch` by another
	// handler.
	Found string `json:"found"`
	// True if an acknowledgement also covers all earlier messages.
	Cumulative bool `json:"cumulative"`
	// The effects of the handler and of the functions that it calls.
	Does string `json:"does"`
	// The numbers of `safe`, `unsafe` and `unknown` sites that the handler reaches, also for rules that are off.
	Verdicts verdict.Totals `json:"verdicts"`
	// sites is the text for those that a lint run has. It sets apart the ones that a comment or a setting hides.
	sites string
}

// describeSites counts sites by their verdicts, and the hidden ones by themselves.
func describeSites(sites []verdict.Result) string {
	shown := slices.DeleteFunc(slices.Clone(sites), func(r verdict.Result) bool { return r.Suppressed && r.Verdict != verdict.Safe })
	text := verdict.Count(shown).String()
	if hidden := len(sites) - len(shown); hidden > 0 {
		text += fmt.Sprintf(", %d suppressed", hidden)
	}
	return text
}

const handlersAdvice = `to add a missing handler, put //deliverylint:handler above it
if a listed function is no handler and gets a finding, dismiss that finding with %s
`

func runHandlers(ctx context.Context, env Env, args []string) (int, error) {
	opts, err := parseView(env, "deliverylint handlers", handlersUsage, args, "text", "json")
	if err != nil {
		return exitFailed, err
	}
	list := []handler{}
	problems, err := views(ctx, opts, func(v *view) { list = append(list, v.handlers()...) })
	if err != nil {
		return exitFailed, err
	}
	slices.SortFunc(list, func(a, b handler) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Function, b.Function),
			cmp.Compare(b.Does, a.Does), cmp.Compare(a.Found, b.Found), cmp.Compare(a.OnError, b.OnError),
			slices.Compare(a.Reactions, b.Reactions), cmp.Compare(b.Verdicts.String(), a.Verdicts.String()))
	})
	// List a generic function once.
	list = slices.CompactFunc(list, func(a, b handler) bool { return a.File == b.File && a.Line == b.Line && a.Function == b.Function })
	if opts.format == "json" {
		err = writeHandlers(env.Stdout, list)
	} else {
		printHandlers(env, list)
		fmt.Fprintf(env.Stderr, handlersAdvice, opts.command(hint.Review))
	}
	if err != nil {
		return exitFailed, err
	}
	return complain(env, opts, problems), nil
}

// handlers describes the handlers of the target packages.
func (v *view) handlers() []handler {
	running := v.Settings.Rules() // analyze adds the optional rules
	isOff := func(r verdict.Result) bool {
		return !slices.ContainsFunc(running, func(rule analyzers.Rule) bool { return rule.Name == r.Rule })
	}
	sites := map[string][]verdict.Result{}
	for _, r := range v.analyze(nil).Sites {
		for _, symbol := range r.Handlers {
			sites[symbol] = append(sites[symbol], r)
		}
	}
	var list []handler
	messages := settlement.NewEvaluator(v.Program.Program, v.Program.Recovery)
	for _, h := range runner.Handlers(v.Program) {
		f, ack, found := h.Func, h.Ack, string(h.Discovery)
		if h.PartialBatch {
			ack += ", by item"
		}
		if h.Dispatched {
			found = "dispatch"
		}
		list = append(list, handler{
			File: v.opts.Paths().Show(f.Pos.File), Line: f.Pos.Line,
			Function: explain.Title(v.Program.Program, f), Package: f.Package, Broker: h.Broker, Ack: ack, OnError: h.OnError,
			Reactions: reactionNames(messages, f, h.Handler),
			Found:     found, Cumulative: h.Cumulative, Does: explain.FormatKinds(explain.OwnEffects(v.Program.Program, f.Symbol)),
			Verdicts: verdict.Count(sites[f.Symbol]), sites: describeSites(slices.DeleteFunc(slices.Clone(sites[f.Symbol]), isOff)),
		})
	}
	return list
}

// reactionNames says what becomes of a message if the work of the handler f fails. It does not return nil.
func reactionNames(messages *settlement.Evaluator, f *ir.Func, h handlers.Handler) []string {
	return append([]string{}, slicex.Map(messages.Reactions(f, h), settlement.Reaction.String)...)
}

func printHandlers(env Env, list []handler) {
	if len(list) == 0 {
		fmt.Fprintln(env.Stderr, "no handlers")
		return
	}
	tab := tabwriter.NewWriter(env.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(tab, "position\thandler\tbroker\tack mode\ton error\tfound by\teffects\tsites")
	for _, h := range list {
		fmt.Fprintf(tab, "%s:%d\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n",
			report.Printable(h.File), h.Line, h.Function, dash(h.Broker), dash(h.Ack), dash(strings.Join(h.Reactions, " or ")), h.Found, dash(h.Does), h.sites)
	}
	tab.Flush()
}

func dash(text string) string { return cmp.Or(text, "-") }

func writeHandlers(w io.Writer, list []handler) error {
	return report.WriteJSON(w, struct {
		Version  int       `json:"version"`
		Handlers []handler `json:"handlers"`
	}{1, list})
}

// complain prints the problems of a run and returns the exit code.
func complain(env Env, opts options, problems []runner.Problem) int {
	paths := opts.Paths()
	for _, p := range report.MergeErrors(slicex.Map(problems, func(p runner.Problem) deliverylint.Error { return deliverylint.Error(p) })) {
		text := p.Message
		if p.File != "" {
			text = fmt.Sprintf("%s: %s", token.Position{Filename: paths.Show(p.File), Line: p.Line}, text)
		}
		fmt.Fprintf(env.Stderr, "%s (not checked)\n", report.Printable(text))
	}
	if len(problems) > 0 {
		return exitFailed
	}
	return exitClean
}
