package driver

import (
	"context"
	"flag"
	"fmt"
	"io"

	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/flowmap"
	"github.com/deliverylint/deliverylint/internal/flowmap/mapreport"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

const mapUsage = `Usage: deliverylint map [flags] [packages]

Map shows each flow from a producer through a topic to a handler, and answers
whether its messages can be lost, applied twice or applied out of order. It also
shows the ordering scope, relays, pruning, dead letters and health metrics.
A pattern such as the default, ./..., includes nested modules.

  -C dir         change to dir first; printed paths are relative to it
  -f format      text (default), json, markdown, or html for a page that works
                 offline and contains excerpts of the source
  -config file   settings file (default: the nearest .deliverylint.yml)
  -tags list     comma-separated build tags
  -enable list   run only these rules or rule/category pairs
  -also list     run these in addition to those that are on
  -disable list  skip these; an answer that needs a skipped rule is not safe
  -cache on|off  reuse the summaries of dependencies (default on)
  -timeout d     stop after a duration such as 90s or 5m

Exit codes: 0 whatever the answers, 2 invalid input or incomplete analysis.
`

func runMap(ctx context.Context, env Env, args []string) (int, error) {
	var opts options
	set := flag.NewFlagSet("deliverylint map", flag.ContinueOnError)
	opts.registerReading(set)
	set.StringVar(&opts.format, "f", "text", "")
	if err := opts.parse(env, set, args, func(w io.Writer) { fmt.Fprint(w, mapUsage) }); err != nil {
		return exitFailed, err
	}
	write := map[string]func(io.Writer, *flowmap.Map) error{
		"text": mapreport.Text, "markdown": mapreport.Markdown, "html": mapreport.HTML,
		"json": func(w io.Writer, m *flowmap.Map) error { return report.WriteJSON(w, m) },
	}[opts.format]
	if write == nil {
		return exitFailed, fmt.Errorf("unknown format %q (known: text, json, markdown, html)", opts.format)
	}
	m, problems, err := runner.Map(ctx, opts.Config)
	if err == nil {
		err = write(env.Stdout, m)
	}
	if err != nil {
		return exitFailed, err
	}
	return complain(env, opts, problems), nil
}
