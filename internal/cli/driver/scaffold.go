package driver

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// scaffoldUsage prints the help text of scaffold.
func scaffoldUsage(w io.Writer) {
	words := func(list []string) string { return strings.Join(list, ", ") }
	fmt.Fprintf(w, `deliverylint scaffold writes an outbox or an inbox package into your module.

Usage:
  deliverylint scaffold outbox|inbox [flags]

Flags that are detected from the module if omitted:
  -db db               %s (default postgres)
  -driver driver       source of transactions: %s (default sql);
                       for mongodb, mongo (version 1) or mongo2
  -broker broker       %s;
                       kafka is franz-go, and custom is your own publisher
  -migrations tool     %s
  -migrations-dir dir  directory to add the migration to

Other flags:
  -tags list           build tags for reading the module
  -config file         settings for reading the module; the next steps repeat it
  -dir dir             package directory (default ./outbox or ./inbox, or in
                       ./internal if a Dockerfile copies that by name); an
                       existing outbox is found, and with -force an inbox too
  -tests               also generate the package's tests
  -dry-run             list the files, print the edits and write nothing
  -force               also replace files that are not marked as generated; the
                       small outbox of a fix stays small
  -C dir               change to dir first

pgx requires postgres; bun requires postgres or sqlite. The code for mysql is
tested on MariaDB. For mongodb there is only an outbox, without a publisher or
tests.
`, words(append(scaffold.DBs(), scaffold.MongoDB)), words(scaffold.Drivers()), words(scaffold.Brokers()), words(scaffold.MigrationTools()))
}

// scaffoldOptions are the flags of a scaffold.
type scaffoldOptions struct {
	scaffold.Options
	base, tags string
	// settingsFile is the value of -config, which place makes absolute.
	settingsFile string
	dryRun       bool
	// defaultDir is set if -dir was not given, and the package is not placed in internal.
	defaultDir bool
	// flags are those of the suggested commands.
	flags hint.Flags
}

func runScaffold(ctx context.Context, env Env, args []string) (int, error) {
	o, err := parseScaffold(env, args)
	if err != nil {
		return exitFailed, err
	}
	if err := o.run(ctx, env); err != nil {
		return exitFailed, errors.New(o.shorten(err.Error()))
	}
	return exitClean, nil
}

func (o *scaffoldOptions) plan(ctx context.Context) (*scaffold.Plan, error) {
	o.Now = time.Now()
	if plan, err := scaffold.NewMongoPlan(o.Options); plan != nil || err != nil {
		return plan, err
	}
	plan, err := scaffold.NewPlan(o.Options)
	if err != nil || o.Kind != "inbox" {
		return plan, err
	}
	plan.Rules = []string{rulename.MissingInbox, rulename.CheckThenAct}
	if plan.HasCode() {
		o.preview(ctx, plan)
	}
	return plan, nil
}

func (o *scaffoldOptions) run(ctx context.Context, env Env) error {
	plan, err := o.plan(ctx)
	if err != nil {
		return err
	}
	if note := o.noteOnPlace(); note != "" {
		plan.Notes = append(plan.Notes, note)
	}
	for _, note := range plan.Notes {
		fmt.Fprintln(env.Stderr, o.shorten(note))
	}
	if o.dryRun {
		existing, err := scaffold.Existing(plan.Files)
		if err != nil {
			return err
		}
		o.print(env.Stdout, plan, existing)
		return o.printEdits(env, plan.Edits)
	}
	if len(plan.Files)+len(plan.Edits) == 0 {
		fmt.Fprintln(env.Stderr, "Nothing to change.")
		return nil
	}
	if err := scaffold.Write(plan.Files, o.Force, plan.Edits...); err != nil {
		return err
	}
	o.print(env.Stdout, plan, nil)
	for _, f := range plan.Edits {
		fmt.Fprintln(env.Stdout, filepath.ToSlash(o.rel(f.Name)), "(edited)")
	}
	fmt.Fprint(env.Stderr, o.shorten(plan.NextSteps(o.flags)))
	return nil
}

// noteOnPlace warns of a new package at the default place, if the module seems to want it elsewhere. Otherwise it returns "".
func (o *scaffoldOptions) noteOnPlace() string {
	if _, err := os.Stat(o.Dir); err == nil || !o.defaultDir {
		return ""
	}
	const risk = ", and a Dockerfile that copies only some folders will miss it. "
	place, remedy := "The package goes to ./"+o.Kind, "pass"
	if !o.dryRun {
		remedy = "undo this run and repeat it with"
	}
	switch internal, _ := os.Stat(filepath.Join(o.base, "internal")); {
	case internal != nil && internal.IsDir():
		return place + ", where other modules can import it" + risk +
			"To keep it with your internal ones, as plans and fixes do, " + remedy + " -dir internal/" + o.Kind + "."
	case scaffold.CopiesFoldersByName(o.base):
		return place + risk + "Add it to yours."
	}
	return ""
}

func parseScaffold(env Env, args []string) (scaffoldOptions, error) {
	var o scaffoldOptions
	set := flag.NewFlagSet("deliverylint scaffold", flag.ContinueOnError)
	set.StringVar(&o.DB, "db", "", "")
	set.StringVar(&o.Driver, "driver", "", "")
	set.StringVar(&o.Broker, "broker", "", "")
	set.StringVar(&o.Dir, "dir", "", "")
	set.StringVar((*string)(&o.Migrations), "migrations", "", "")
	set.StringVar(&o.MigrationsDir, "migrations-dir", "", "")
	wire := set.Bool("wire", false, "")
	ignoreRelays := set.Bool("ignore-relays", false, "") // it went with -wire
	set.StringVar(&o.tags, "tags", "", "")
	set.StringVar(&o.settingsFile, "config", "", "")
	set.BoolVar(&o.Tests, "tests", false, "")
	set.BoolVar(&o.Force, "force", false, "")
	set.BoolVar(&o.dryRun, "dry-run", false, "")
	set.StringVar(&o.base, "C", ".", "")
	kinds, err := parseFlags(env, set, args, scaffoldUsage)
	if err != nil {
		return o, fmt.Errorf("%w (deliverylint scaffold -h lists the flags)", err)
	}
	if *wire || *ignoreRelays {
		return o, errors.New("scaffold no longer has -wire. An outbox that is already wired keeps working: see " + scaffold.LeavingWired)
	}
	if len(kinds) != 1 {
		return o, errors.New("scaffold takes one of outbox, inbox (deliverylint scaffold -h tells more)")
	}
	o.Kind = kinds[0]
	err = o.place(env)
	return o, err
}

// place makes the folders absolute.
func (o *scaffoldOptions) place(env Env) error {
	o.base = resolve(env.Dir, o.base)
	cfg := runner.Config{Dir: filepath.Clean(o.base), ShellDir: env.Dir, Tags: o.tags, SettingsFile: o.settingsFile}
	o.flags = cfg.Flags()
	if o.settingsFile != "" {
		if _, err := cfg.Settings(); err != nil { // an inbox is written even if the analysis fails
			return err
		}
		o.settingsFile = resolve(o.base, o.settingsFile)
	}
	if o.Dir == "" {
		dir, err := scaffold.DefaultDir(o.base, o.Kind, o.Force)
		if err != nil {
			return err
		}
		o.Dir, o.defaultDir = dir, dir == o.Kind
	}
	o.Dir = filepath.Clean(resolve(o.base, o.Dir))
	if o.MigrationsDir != "" {
		o.MigrationsDir = resolve(o.base, o.MigrationsDir)
	}
	return nil
}

// print lists the files that plan writes, and which of them are there already.
func (o *scaffoldOptions) print(w io.Writer, plan *scaffold.Plan, there []string) {
	for _, f := range plan.Files {
		name := filepath.ToSlash(o.rel(f.Name))
		if slices.Contains(there, f.Name) {
			name += " (there already)"
		}
		fmt.Fprintln(w, name)
	}
}

// rel is how a path is printed.
func (o *scaffoldOptions) rel(path string) string {
	if rel, err := filepath.Rel(o.base, path); err == nil {
		return rel
	}
	return path
}

// shorten makes the paths in text relative.
func (o *scaffoldOptions) shorten(text string) string {
	return strings.ReplaceAll(text, o.base+string(filepath.Separator), "")
}
