package scaffold_test

import (
	"path/filepath"
	"strings"
	"testing"
)

// ownModule returns a module whose publisher uses an unknown client.
func ownModule(t *testing.T, hazard string) string {
	dir := module(t)
	write(t, filepath.Join(dir, ".deliverylint.yml"), "functions:\n  (example.com/platform.Client).Send: {kind: publish}\n")
	install(t, dir, "own/main.go", "// A hazard goes here.", hazard)
	install(t, filepath.Join(dir, "platform"), "own/vendor.go")
	write(t, filepath.Join(dir, "platform", "go.mod"), "module example.com/platform\n\ngo 1.22\n")
	run(t, dir, nil, "go", "mod", "edit", "-require=example.com/platform@v0.0.0", "-replace=example.com/platform=./platform")
	return dir
}

// TestOwnPublisherDeclined covers publishers that would behave differently in the relay.
func TestOwnPublisherDeclined(t *testing.T) {
	t.Parallel()
	tool := build(t)
	for hazard, reason := range map[string]string{
		`tenant, _ = ctx.Value("tenant").(string)`:  "see the call of ctx.Value",
		`tenant = platform.Tenant(ctx)`:             "see the call of platform.Tenant",
		"if b.client == nil {\n\t\treturn nil\n\t}": "may report success without sending",
		`go b.client.Send(ctx, &platform.Event{})`:  "may do more than build one message and send it",
	} {
		out := lint(tool, ownModule(t, hazard), "-plan", "./...")
		if !strings.Contains(out, reason) {
			t.Errorf("want %q:\n%s", reason, out)
		}
	}
}
