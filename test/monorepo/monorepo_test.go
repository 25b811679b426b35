package monorepo

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// command returns the linter that the Makefile has built, or builds one.
func command(t *testing.T) string {
	if testing.Short() {
		t.Skip("runs the command a hundred times")
	}
	if built := os.Getenv("DELIVERYLINT"); built != "" {
		return built
	}
	file := filepath.Join(t.TempDir(), "deliverylint")
	if out, err := exec.Command("go", "build", "-o", file, "../../cmd/deliverylint").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return file
}

func TestLayouts(t *testing.T) {
	lint, cache := command(t), t.TempDir()
	for _, layout := range Layouts {
		t.Run(layout.Name, func(t *testing.T) {
			t.Parallel()
			s := suite{layout.New(t), layout, lint}
			// The standard library has the Makefile's flags, so it is compiled already. The other packages
			// get a unique flag without effect, or go vet would replay the file names of another layout.
			s.Env = append(s.Env, "DELIVERYLINT_CACHE="+cache, "COLUMNS=1000",
				"GOFLAGS=-buildvcs=false -trimpath -gcflags=example.com/...=-D="+rand.Text()+" -gcflags=std=-dwarf=false")
			for _, step := range []func(){s.reports, s.comments, s.baselines, s.missingClient, s.RepairKit, s.sharedChange, s.migrations} {
				step()
				s.Revert()
			}
		})
	}
}

type suite struct {
	*Repo
	Layout
	lint string
}

func (s suite) match(output string, patterns ...string) {
	s.t.Helper()
	for _, pattern := range patterns {
		pattern, isNegated := strings.CutPrefix(pattern, "!")
		if regexp.MustCompile("(?m)"+pattern).MatchString(output) == isNegated {
			s.t.Errorf("match of %q is %v in\n%s", pattern, isNegated, output)
		}
	}
}

func (s suite) vet(faults, dir string) {
	s.t.Helper()
	s.Expect(faults, dir, "go", "vet", "-vettool="+s.lint, "./...")
}

// changed checks what the hook reports if it is given every Go file.
func (s suite) changed(faults string, flags ...string) {
	s.t.Helper()
	files := strings.Fields(s.Must("git", "ls-files", "*.go", ":!*vendor/*"))
	s.Expect(faults, ".", slices.Concat([]string{s.lint, "-changed"}, flags, files)...)
}

func (s suite) reports() {
	s.match(s.Expect(All, ".", s.lint), `^kit/queue/queue.go:.*\n.*affects ledger, tickets`,
		`^kit/inbox/inbox.go:.*\n.*affects ledger, tickets`, `in 6 packages`, `!no handler was found`, `!^warning`)
	s.match(s.Expect(Tickets, "tickets", s.lint), `^\.\./kit/queue/queue.go:.*\n.*affects tickets\)`)
	s.Expect(Tickets, ".", s.lint, "./tickets/...")
	s.changed(All)
	if !s.IsOneModule {
		s.vet(Tickets, "tickets")
		return
	}
	// Within a module, go vet shows a finding only with its own package.
	s.vet(All, ".")
	s.vet(TicketsOwn, "tickets")
}

func (s suite) comments() {
	const unshared = "assignstate missinginbox publishoutsidetx"
	s.AcceptInKit()
	s.Expect(unshared, ".", s.lint)
	s.Expect("", "kit", s.lint)
	s.vet(TicketsOwn, "tickets")
	s.changed(unshared)
	s.Revert()

	s.AcceptInTickets()
	s.match(s.Expect(All, ".", s.lint), `affects ledger\)`, `!affects.*tickets`, `!40 \|`)
	s.Expect(TicketsOwn, "tickets", s.lint)
	s.vet(TicketsOwn, "tickets")
}

func (s suite) baselines() {
	file := filepath.Join(s.t.TempDir(), "baseline.yml")
	s.Must(s.lint, "baseline", "-o", file)
	for _, dir := range []string{".", "tickets", "kit"} {
		s.Expect("", dir, s.lint, "-baseline", file)
	}
	s.changed("", "-baseline", file)
}

// missingClient edits a handler, whose package compiles without the client that the loop needs.
func (s suite) missingClient() {
	if s.IsVendored {
		return
	}
	defer func(env []string) { s.Env = env }(s.Env)
	s.Env = append(s.Env, "GOPROXY=off", "GOMODCACHE="+s.t.TempDir())
	s.Replace("ledger/books/books.go", "tips + $2", "tips + 2 * $2")
	for _, flags := range []string{"-compare HEAD", "-compare HEAD -f github", "-new-from HEAD", "-changed ledger/books/books.go"} {
		out, code := s.Run(".", append([]string{s.lint}, strings.Fields(flags)...)...)
		if code != 2 || !strings.Contains(out, "github.com/rabbitmq/amqp091-go") {
			s.t.Errorf("%s: exit code %d, want 2 and the name of the import\n%s", flags, code, out)
		}
	}
}

func (s suite) sharedChange() {
	s.BreakKit()
	runs := map[string]string{".": "-changed kit/inbox/inbox.go", "kit": "-compare HEAD"}
	if s.IsOneModule { // there, a directory limits the run to its packages
		runs["kit"] += " ../..."
	}
	for dir, flags := range runs {
		out, code := s.Run(dir, append([]string{s.lint}, strings.Fields(flags)...)...)
		if s.match(out, `accounts\.income`, `shows\.free`); code != 1 {
			s.t.Errorf("%s: exit code %d, want 1", flags, code)
		}
	}
}

func (s suite) migrations() {
	s.Expect(TicketsOwn, "tickets", s.lint)
	s.Write("tickets/db/2_drop.sql", "ALTER TABLE handled_messages DROP CONSTRAINT handled_messages_pkey;\n")
	s.Expect("missinginbox", "tickets", s.lint, "-compare", "HEAD")
	s.Expect("missinginbox", "ledger", s.lint) // only OnTipped
	if !s.IsOneModule {
		s.match(s.Expect("missinginbox", ".", s.lint, "-compare", "HEAD"), `shows\.free`)
		return
	}
	out, _ := s.Run(".", s.lint, "-sites", "-c", "-1")
	s.match(out, `keys of handled_messages are unknown`, `!sales.go:41:.*missinginbox.*safe`)
}
