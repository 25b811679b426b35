// Package monorepo writes one repository of two services in each of the layouts that Go offers,
// for the tests of every driver.
package monorepo

import (
	_ "embed"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

//go:embed repo.txtar
var archive []byte

// A Layout says how the services get their shared code.
type Layout struct {
	Name                            string
	IsOneModule, IsWork, IsVendored bool
}

// Layouts lists all layouts.
var Layouts = []Layout{
	{Name: "replace"},
	{Name: "replace-vendored", IsVendored: true},
	{Name: "work", IsWork: true},
	{Name: "work-vendored", IsWork: true, IsVendored: true},
	{Name: "one-module", IsOneModule: true},
}

// The results of [Faults] for the repository, for the service tickets, and for that without the shared faults.
const (
	All        = "assignstate checkthenact earlyack missinginbox publishoutsidetx"
	Tickets    = "assignstate checkthenact earlyack publishoutsidetx"
	TicketsOwn = "assignstate publishoutsidetx"
)

var findingName = regexp.MustCompile(`(?m)^\S+:\d+:\d+: .*\((\w+)/[\w-]+\)( \(deliverylint\))?$`)

// Faults returns the rule of each finding in a report, sorted.
func Faults(report string) string {
	var rules []string
	for _, m := range findingName.FindAllStringSubmatch(report, -1) {
		rules = append(rules, m[1])
	}
	slices.Sort(rules)
	return strings.Join(rules, " ")
}

// A Repo is a git repository in a temporary directory.
type Repo struct {
	Dir string
	// Env is the environment of the commands that run in it.
	Env []string
	t   *testing.T
}

const (
	client = "github.com/rabbitmq/amqp091-go v1.16.0"
	sums   = client + " h1:1O8oQqnj9hLACoo6CVMgn57z2pLWXvgemhh4GsquV+Y=\n" + client + "/go.mod h1:Hy4jKW5kQART1u+JkDTF9YYOQUHXqMuhrgxOEeS7G4o=\n"
)

// New writes and commits the repository.
func (l Layout) New(t *testing.T) *Repo {
	r := &Repo{Dir: t.TempDir(), t: t}
	r.Env = append(os.Environ(), "GOWORK=", "GIT_CONFIG_GLOBAL="+os.DevNull, "GITHUB_ACTIONS=",
		"GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.com", "GIT_COMMITTER_NAME=test", "GIT_COMMITTER_EMAIL=test@example.com")
	for _, f := range txtar.Parse(archive).Files {
		r.Write(f.Name, string(f.Data))
	}
	addModule := func(dir, more string) {
		r.Write(dir+"/go.mod", "module example.com/hall"+dir+"\n\ngo 1.24\n\nrequire "+client+"\n"+more)
		r.Write(dir+"/go.sum", sums)
	}
	switch {
	case l.IsOneModule:
		addModule("", "")
	case l.IsWork:
		for _, dir := range []string{"/kit", "/tickets", "/ledger"} {
			addModule(dir, "")
		}
		r.Must("go", "work", "init", "kit", "tickets", "ledger")
		if l.IsVendored {
			r.Must("go", "work", "vendor")
		}
	default:
		addModule("/kit", "")
		for _, service := range []string{"tickets", "ledger"} {
			addModule("/"+service, "require example.com/hall/kit v1.2.0\nreplace example.com/hall/kit => ../kit\n")
			if l.IsVendored {
				r.Must("go", "-C", service, "mod", "vendor")
			}
		}
	}
	r.Must("go", "-C", "kit", "list", "-deps", "./...") // downloads the client
	r.Must("git", "init", "-q")
	r.Commit()
	return r
}

// Write writes a file.
func (r *Repo) Write(name, text string) {
	r.t.Helper()
	name = filepath.Join(r.Dir, name)
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		r.t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		r.t.Fatal(err)
	}
}

// Replace replaces the first occurrence of old in a file.
func (r *Repo) Replace(name, old, text string) {
	r.t.Helper()
	data, err := os.ReadFile(filepath.Join(r.Dir, name))
	if !strings.Contains(string(data), old) {
		r.t.Fatalf("no %q in %s: %v", old, name, err)
	}
	r.Write(name, strings.Replace(string(data), old, text, 1))
}

// AcceptInKit accepts the two shared faults for all services.
func (r *Repo) AcceptInKit() {
	r.Replace("kit/queue/queue.go", "// at the loop", "//deliverylint:ignore earlyack senders repeat")
	r.Replace("kit/inbox/inbox.go", "// at the claim", "//deliverylint:ignore checkthenact audited nightly")
}

// AcceptInTickets accepts them for that service.
func (r *Repo) AcceptInTickets() {
	r.Replace("tickets/main.go", "// at the call", "//nolint:deliverylint // senders repeat")
	r.Replace("tickets/sales/sales.go", "// at the call", "//deliverylint:ignore checkthenact audited nightly")
}

// RepairKit repairs them, and commits that. A vendored copy stays as it was.
func (r *Repo) RepairKit() {
	r.Replace("kit/queue/queue.go", "log.Print(err)", "m.Nack(false, true)\n\t\t\tcontinue")
	r.Replace("kit/inbox/inbox.go", "db.Exec", "tx.Exec")
	r.Commit()
}

// BreakKit lets duplicates past the repaired check, which shows only in the services.
func (r *Repo) BreakKit() { r.Replace("kit/inbox/inbox.go", "n == 0", "n < 0") }

// Commit commits all files without running hooks.
func (r *Repo) Commit() {
	r.Must("git", "add", "-A")
	r.Must("git", "commit", "-qm", "change", "--no-verify")
}

// Revert undoes the edits of tracked files since the last commit.
func (r *Repo) Revert() { r.Must("git", "reset", "-q", "--hard") }

// Run runs a command in a directory of r, and returns all that it prints and its exit code.
func (r *Repo) Run(dir string, command ...string) (output string, code int) {
	r.t.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir, cmd.Env = filepath.Join(r.Dir, dir), r.Env
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		r.t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// Must runs a command in the root, which must succeed.
func (r *Repo) Must(command ...string) string {
	r.t.Helper()
	out, code := r.Run(".", command...)
	if code != 0 {
		r.t.Fatalf("%q: exit code %d\n%s", command, code, out)
	}
	return out
}

// Expect runs a command that must report the given faults, and fail if there are any. It returns the output.
func (r *Repo) Expect(faults, dir string, command ...string) string {
	r.t.Helper()
	out, code := r.Run(dir, command...)
	if got := Faults(out); got != faults || code != min(len(faults), 1) {
		r.t.Errorf("%q in %s: exit code %d and %q, want %q\n%s", command, dir, code, got, faults, out)
	}
	return out
}
