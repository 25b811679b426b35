package precommit

import (
	"regexp"
	"strings"
	"testing"
)

// newFindings switches r to the hook deliverylint-new. The repository has an old finding
// in package other. Reusing it saves a second installation of the hooks.
func newFindings(t *testing.T, r *repo) {
	r.t = t
	config := r.git("show", "HEAD:.pre-commit-config.yaml")
	r.write(".pre-commit-config.yaml", strings.Replace(config, "id: deliverylint", "id: deliverylint-new", 1))
	r.write("db/001_init.sql", "CREATE TABLE receipts (id serial PRIMARY KEY, payment text);\n")
	r.write("db/002_unique.sql", "CREATE UNIQUE INDEX one_receipt ON receipts (payment);\n")
	r.write("services/pay/receipts.go", receipts)
	r.commit(true, "-m", "receipts")

	for _, step := range []struct {
		name   string
		edit   func()
		passes bool
		output string
	}{
		{"text", func() { r.write("README.md", "It sends receipts.\n") }, true, "nothing analyzed: no module changed"},
		{"comment", func() {
			r.write("services/pay/other/other.go", strings.Replace(wrong, "package pay", "// A comment.\npackage other", 1))
		}, true, "(1 existing)"},
		{"refactoring", func() {
			r.write("services/pay/other/other.go", strings.NewReplacer("package pay", "package other", "Pay(", "Settle(", "bus", "events").Replace(wrong))
		}, true, "(1 existing)"},
		{"repair", func() {
			r.git("rm", "-q", "db/002_unique.sql")
			r.commit(true, "-m", "break", "--no-verify")
			r.git("checkout", "HEAD~", "--", "db/002_unique.sql")
		}, true, "repaired: missinginbox/no-dedupe"},
		{"publish", func() { r.write("services/pay/pay.go", wrong) }, false, "services/pay/pay.go:24"},
		{"new migration", func() { r.write("db/003_drop.sql", "DROP INDEX one_receipt;\n") }, false, "db/003_drop.sql:1:1: warning (missinginbox/removed)"},
		{"deleted migration", func() { r.git("rm", "-q", "db/002_unique.sql") }, false, "missinginbox/no-dedupe"},
		{"settings", func() {
			r.git("mv", "services/pay/.deliverylint.yml", "services/pay/.deliverylint.yaml")
			r.write("services/pay/.deliverylint.yaml", "colour: red\n")
		}, false, "unknown key colour"},
	} {
		step.edit()
		if out := r.commit(step.passes, "-m", step.name); !strings.Contains(out, step.output) || oldFinding.MatchString(out) {
			t.Errorf("%s: want %q and no old finding in\n%s", step.name, step.output, out)
		}
		r.git("reset", "-q", "--hard")
	}
}

const receipts = `package pay

//deliverylint:handler ack=return on-error=redeliver
func (s *Service) OnPaid(id string) error {
	_, err := s.db.Exec("INSERT INTO receipts (payment) VALUES ($1) ON CONFLICT DO NOTHING", id)
	return err
}
`

// oldFinding matches the heading of the finding that exists from the start. A note about it has no column.
var oldFinding = regexp.MustCompile(`other\.go:\d+:\d+`)
