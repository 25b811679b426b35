package golangci

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/monorepo"
)

// monorepo checks that a service has the same faults in every layout, and that the same lines settle them.
func (r *runner) monorepo(t *testing.T) {
	for _, layout := range monorepo.Layouts {
		t.Run(layout.Name, func(t *testing.T) {
			m := layout.New(t)
			m.Env = append(m.Env, "GOLANGCI_LINT_CACHE="+t.TempDir())
			m.Write(".golangci.yml", fmt.Sprintf(config, ""))
			m.Commit()
			m.Expect(monorepo.Tickets, "tickets", r.lint, "run")
			if layout.IsWork || layout.IsOneModule { // golangci-lint needs one of these to run in the root
				m.Expect(monorepo.All, ".", r.lint, "run", "./kit/...", "./tickets/...", "./ledger/...")
			}
			for _, accept := range []func(){m.AcceptInKit, m.AcceptInTickets} {
				accept()
				m.Expect(monorepo.TicketsOwn, "tickets", r.lint, "run")
				m.Revert()
			}
			m.Must(r.own, "baseline", "-o", "known.yml")
			m.Write(".golangci.yml", fmt.Sprintf(config, "        settings: {baseline: known.yml}"))
			m.Expect("", "tickets", r.lint, "run")

			if !layout.IsVendored {
				m.Env = append(m.Env, "GOPROXY=off", "GOMODCACHE="+t.TempDir())
				m.Replace("ledger/books/books.go", "tips + $2", "tips + 2 * $2")
				for _, flag := range []string{"--new-from-rev=HEAD", "--new"} {
					if out, code := m.Run("ledger", r.lint, "run", flag, "./books"); code < 2 || !strings.Contains(out, "amqp091-go") {
						t.Errorf("%s without the client: exit code %d, want an error that names it\n%s", flag, code, out)
					}
				}
			}
		})
	}
}
