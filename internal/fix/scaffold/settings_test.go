package scaffold

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSettingsOfUpgradedPackages(t *testing.T) {
	const path = "example.org/wired/outbox"
	for _, test := range []struct {
		fixture string
		edits   []string // of settings.go, as pairs of old and new text
		want    settings
	}{
		{"v5/wired", nil, settings{rowOwner: path, hasEarlierRows: true}},
		{"v5/wired", []string{"3 * time.Minute", "time.Hour"}, settings{rowOwner: path, hasEarlierRows: true, maxAttempts: 1}},
		{"v6/wired", nil, settings{routePrefix: path + ":", lockPrefix: path + ":", hasEarlierRows: true}},
		{"v6/upgraded", nil, settings{routePrefix: path + ":", rowOwner: path, hasEarlierRows: true, hasSharedLock: true}},
		{
			"v6/upgraded", []string{`routePrefix = ""`, `routePrefix = "shop:"`, "sendUnprefixed = true", "sendUnprefixed = false"},
			settings{routePrefix: path + ":", rowOwner: path, lockPrefix: "shop:", hasEarlierRows: true, hasSharedLock: true},
		},
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("../../../test/compat/testdata/"+test.fixture+"/outbox")); err != nil {
			t.Fatal(err)
		}
		name := filepath.Join(dir, settingsFile)
		if err := os.WriteFile(name, []byte(strings.NewReplacer(test.edits...).Replace(readText(name))), 0o666); err != nil {
			t.Fatal(err)
		}
		if got := (Target{Dir: dir, ImportPath: path}).settings(); got != test.want {
			t.Errorf("%s with %q: got %+v, want %+v", test.fixture, test.edits, got, test.want)
		}
	}
}
