package precommit

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/monorepo"
)

// sharedModule runs the hooks that r has installed on each layout of a monorepo.
func sharedModule(t *testing.T, r *repo) {
	config := r.git("show", "HEAD:.pre-commit-config.yaml")
	config = strings.Replace(config, "{id: deliverylint}", "{id: deliverylint}, {id: deliverylint-fix}, {id: deliverylint-new}", 1)
	for _, layout := range monorepo.Layouts {
		t.Run(layout.Name, func(t *testing.T) {
			m := layout.New(t)
			m.Env = append(slices.Clone(r.env), "GOWORK=")
			m.Write(".pre-commit-config.yaml", config)
			m.Commit()
			m.Expect(monorepo.All, ".", "pre-commit", "run", "deliverylint", "--all-files")

			m.RepairKit()
			m.BreakKit()
			m.Must("git", "add", "-A")
			for _, hook := range []string{"deliverylint", "deliverylint-new", "deliverylint-fix"} {
				if out, code := m.Run(".", "pre-commit", "run", hook); code != 1 || !strings.Contains(out, "shows.free") {
					t.Errorf("%s: exit code %d, want a finding in the service\n%s", hook, code, out)
				}
			}
		})
	}
}
