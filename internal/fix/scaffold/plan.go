package scaffold

import (
	"cmp"
	"fmt"
	"go/version"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/base/hint"
)

// Options are the arguments of the scaffold command. Empty fields other than Kind and
// Dir are detected from the module. Directories are absolute.
type Options struct {
	Spec
	Dir           string
	Migrations    MigrationTool
	MigrationsDir string
	// Uses names the generated functions that the module is about to call.
	Uses []string
	// Complete keeps the declarations that the module does not use.
	Complete bool
	// Guess chooses MySQL if only the placeholders of the module tell its database.
	Guess bool
	// Force is set if the files of an existing package may be replaced.
	Force bool
	// MustCompile is set if nobody runs go mod tidy before the package is used.
	MustCompile bool
	// Tests adds the tests of the package. Those that exist are always regenerated.
	Tests bool
	// Now is the version of a migration whose predecessors have timestamps.
	Now time.Time
}

// A Plan is what the scaffold command will write.
type Plan struct {
	// Files have absolute names.
	Files []File
	// Edits are the changes to the module's own files.
	Edits []atomicfile.File
	// Notes explain the choices that were made.
	Notes []string
	// FixesNothing is set if there are findings for the package to repair, and none will have a fix.
	FixesNothing bool
	// Rules names the rules whose findings the package repairs. The next steps fix no others.
	Rules []string
	// Findings holds the IDs of the findings that it repairs, if others of those rules have a fix too.
	Findings []string

	spec   Spec
	target Target
	module *module
	// previous is the main source file of the generated package being replaced, or "".
	previous string
	// guessedDB is set if neither a flag nor the module determined the database.
	guessedDB bool
	// tests is set if the package has tests, and complete if no declaration is left out.
	tests, complete bool
	// uses holds the names that the module may take from the generated packages.
	uses []string
	// listers holds the scripts that name the existing migrations one by one.
	listers []string
	// checksum is the result of checksumStep for a new migration.
	checksum string
	// migration names the SQL to apply. It is empty if only the package contains it.
	migration string
	// keepsTable is set if the package exists, and the module's migrations create its table as it is needed.
	keepsTable bool
}

// NewPlan fits o to its module and renders the files. It writes nothing.
func NewPlan(o Options) (*Plan, error) {
	err := cmp.Or(o.checkValues(), optional("-migrations ", string(o.Migrations), MigrationTools()))
	if err != nil {
		return nil, err
	}
	p := &Plan{spec: o.Spec, complete: o.Complete}
	if p.target, err = Locate(o.Dir); err != nil {
		return nil, err
	}
	if err := p.target.checkReplaceable(); err != nil {
		return nil, err
	}
	if p.module, err = inspect(p.target); err != nil {
		return nil, err
	}
	p.spec.Package, p.previous = p.target.Package, generatedSource(o.Dir, o.Kind)
	if err := p.detect(o.Guess); err != nil {
		return nil, err
	}
	p.chooseTable()
	p.spec.Owner, p.spec.Routes = p.target.owner(), p.target.routes()
	p.tests = o.Tests || readText(filepath.Join(o.Dir, "db_test.go")) != ""
	p.uses = slices.Concat(o.Uses, p.module.selected)
	p.spec.Core = o.Core || o.Force && p.mayStayCore()
	p.spec.isOrdered = p.needsOrdered()
	if p.Files, err = Render(p.spec); err != nil {
		return nil, err
	}
	for i, f := range p.Files {
		p.Files[i].Name = filepath.Join(o.Dir, f.Name)
	}
	if err := p.addDo(); err != nil {
		return nil, err
	}
	if err := p.addMigration(o); err != nil {
		return nil, err
	}
	p.Files = slices.DeleteFunc(p.Files, p.isUnneeded)
	p.noteUpgrade()
	p.constrainVersion()
	p.markRuntime()
	return p, p.growCore()
}

// isUnneeded reports whether the module has no use for f.
func (p *Plan) isUnneeded(f File) bool {
	switch name := filepath.Base(f.Name); {
	case readText(f.Name) != "": // it would go stale
		return false
	case strings.HasSuffix(name, "_test.go"):
		return !p.tests
	case name == p.spec.Kind+".upgrade.sql":
		return !p.isUpgrade()
	case name == "outbox.up.sql" || name == "outbox.down.sql": // the migration has the same text
		return p.spec.Core && p.migration != "" && !p.tests
	}
	return false
}

const versionConstraint = "//go:build " + minGo + "\n\n"

// constrainVersion lets the files use a newer language version than the module's go line.
func (p *Plan) constrainVersion() {
	if version.Compare("go"+p.module.file.Go.Version, minGo) >= 0 {
		return
	}
	p.note("The go line is unchanged, but the generated files need a " + minGo + " toolchain or later. Check the version in your Dockerfile and CI.")
	for i, f := range p.Files {
		if filepath.Ext(f.Name) == ".go" {
			p.Files[i].Data = append([]byte(versionConstraint), f.Data...)
		}
	}
}

func (p *Plan) note(text string) { p.Notes = append(p.Notes, text) }

// HasCode reports whether the module has Go code of its own that imports anything.
func (p *Plan) HasCode() bool { return len(p.module.imports) > 0 }

// MissingImports returns the packages for whose sake the files compile only after go mod tidy.
func (p *Plan) MissingImports() []string {
	paths := p.module.newImports(p.Files)
	if p.spec.Driver == "pgx" && !p.spec.pgx4 && p.module.requirement("github.com/jackc/puddle/v2") == nil {
		paths = append(paths, pgx5+"/pgxpool") // it needs a module that the rest of pgx does not
	}
	return slices.DeleteFunc(slices.Compact(paths), func(path string) bool { return p.module.imports[path] })
}

// NextSteps returns what the user has to do after the files are written. Its commands have
// the given flags.
func (p *Plan) NextSteps(flags hint.Flags) string {
	s := p.spec
	steps := []string{"Run " + flags.Go() + " mod tidy."}
	if added := p.module.newImports(p.Files); len(added) > 0 {
		steps[0] = fmt.Sprintf("Run %s mod tidy -go=%s, which fails rather than raise your go line. New imports:\n      %s",
			flags.Go(), p.module.file.Go.Version, strings.Join(added, "\n      "))
	}
	if s.DB == MongoDB {
		steps = append(steps, mongoSteps(flags)...)
	} else if !p.isUpgrade() {
		steps = append(steps, p.migrationStep())
		steps = append(steps, p.usage(flags)...)
	}
	if s.Kind == "outbox" && s.DB == "sqlite" && !slices.Contains(p.uses, "DSN") {
		steps = append(steps, openWithDSN(s.Package))
	}
	test := flags.Go() + " test " + p.target.ImportPath
	if s.DB != "sqlite" {
		test = s.TestEnv() + "=... " + test
	}
	if env := brokerEnv[s.Broker]; env != "" && s.Kind == "outbox" {
		test = env + "=... " + test
	}
	if p.tests {
		steps = append(steps, "Run its tests: "+test)
	}
	return fmt.Sprintf("\nWrote package %s. Next steps:\n  - %s\n", p.target.ImportPath, strings.Join(steps, "\n  - "))
}

// brokerEnv has the variable from which the tests of a publisher take the broker's address.
var brokerEnv = map[string]string{
	"nats": "NATS_URL", "kafka": "KAFKA_BROKERS", "kafka-go": "KAFKA_BROKERS", "sarama": "KAFKA_BROKERS", "amqp": "AMQP_URL",
}

func openWithDSN(pkg string) string {
	return "Open the database with " + pkg + ".DSN(name), or your writes can fail with SQLITE_BUSY while the relay writes."
}

// migrationStep returns the step that creates the table.
func (p *Plan) migrationStep() string {
	const deadline = " before you deploy, or the repaired writes will fail."
	switch {
	case p.keepsTable:
		return "The table needs no new migration."
	case p.checksum != "":
		return "Apply " + p.migration + deadline + p.checksum
	case len(p.listers) > 0:
		return "Apply " + p.migration + deadline + "\n      Nothing runs it yet. Add it where your migrations are listed by name: " + strings.Join(p.listers, ", ")
	case p.migration != "":
		return "Apply " + p.migration + deadline
	}
	step := "Add " + filepath.Join(p.target.Dir, p.spec.Kind+".up.sql") + " to your migrations" + deadline + "\n      Nothing runs it yet"
	if p.spec.Driver == "gorm" {
		step += ", not even AutoMigrate"
	}
	return step + ". It can be repeated, so you may also run it at each start."
}

// usage returns the steps that put a new package to use.
func (p *Plan) usage(flags hint.Flags) []string {
	flags.Enable = p.Rules
	command := flags.Line(hint.Lint.With("-fix", "-unsafe-fixes").On("./..."))
	if len(p.Findings) > 0 {
		command = flags.Line(hint.Lint.With("-fix", "-unsafe-fixes").For(p.Findings...))
	}
	if p.FixesNothing {
		command = "follow the steps of " + flags.Line(hint.Lint.With("-plan").On("./..."))
	}
	s := p.spec
	if s.Kind == "inbox" {
		return []string{"Make each handler claim its message, with Once or Do: " + command, "Start PruneEvery in main, with the names of your consumers and a window longer than the broker's retention."}
	}
	if s.Core {
		return []string{
			"Check that this suits you: " + OrderRule + ".",
			"If you need headers or a concurrent relay, run the command again without -force.",
		}
	}
	steps := []string{"Call Enqueue in the transaction of each change.", "Run a Relay and monitor its Stats."}
	if s.Broker == "amqp" {
		steps = append(steps, "Set the properties that your messages have today, such as ContentType, Timestamp and Priority, in the publisher's Prepare.")
	}
	if s.Broker == "custom" || s.Broker == "watermill" {
		steps = append(steps, "Make sure that your publisher waits for the broker's confirmation: see publisher_"+s.Broker+".go.")
	}
	return steps
}
