package repo

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

func write(t *testing.T, archive string) string {
	dir := t.TempDir()
	files, err := txtar.FS(txtar.Parse([]byte(archive)))
	if err == nil {
		err = os.CopyFS(dir, files)
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func wantDirs(t *testing.T, root string, dirs []string, want string) {
	t.Helper()
	if got := strings.Join(slicex.Map(dirs, relpath.Paths{Dir: root}.Show), " "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

const workspace = `
-- go.work --
use (
	./api
	./idle
	./kit
	./kit/log
)
-- api/go.mod --
module m/api
-- api/a.go --
package api; import _ "m/kit/bus"
-- api/vendor/x/go.mod --
-- idle/go.mod --
module m/idle
-- idle/a.go --
package idle; import _ "m/kit/log"
-- idle/a_test.go --
package idle; import _ "m/api"
-- kit/go.mod --
module m/kit
-- kit/bus/a.go --
package bus; import _ "m/kit/log"
-- kit/log/go.mod --
module m/kit/log
-- vendor/go.mod --
module m/vendor
replace m/kit => ../kit
-- vendor/a.go --
package vendor; import _ "m/kit/bus"
-- testdata/go.mod --
-- .hidden/go.mod --
`

func TestUsers(t *testing.T) {
	root := write(t, workspace)
	m := New(root, []string{"GOWORK="})
	wantDirs(t, root, m.All(), "api idle kit kit/log vendor")
	for module, want := range map[string]string{"api": "", "kit": "api vendor", "kit/log": "api idle kit"} {
		wantDirs(t, root, m.Users(filepath.Join(root, module)), want)
	}
	if m.Module(filepath.Join(root, "api")).IsOmitted || !m.Module(filepath.Join(root, "vendor")).IsOmitted {
		t.Error("the workspace should omit vendor, and not api")
	}
	wantDirs(t, root, New(root, []string{"GOWORK=off"}).Users(filepath.Join(root, "kit")), "vendor")
}

func TestUnreadableDirectory(t *testing.T) {
	file := filepath.Join(write(t, workspace), "go.work") // even root cannot list a file
	if roots, unread := FindModules(file); len(roots) != 0 || len(unread) != 1 || unread[0].Path != file {
		t.Errorf("got %q and %v, want one error", roots, unread)
	}
}

func TestShares(t *testing.T) {
	root := write(t, "-- repo/.git --\n-- repo/fork/LICENSE --\n")
	for _, test := range []struct {
		service, module, version, dir string
		want                          bool
	}{
		{"github.com/acme/shop/orders", "github.com/acme/kit", "v1.0.0", "kit", true},
		{"github.com/Acme/orders", "github.com/acme/kit", "v1.0.0", "kit", true},
		{"go.acme.dev/services/orders", "go.acme.dev/libs/kit", "v1.0.0", "kit", true},
		{"orders", "github.com/acme/kit", "v1.0.0", "kit", true},
		{"github.com/acme/orders", "kit", "v1.0.0", "kit", true},
		{"github.com/acme/orders", "github.com/other/kit", "v0.0.0-00010101000000-000000000000", "kit", true},
		{"github.com/acme/orders", "github.com/other/lib", "v1.0.0", "kit", false},
		{"go.acme.dev/orders", "github.com/other/lib", "v1.0.0", "kit", false},
		{"orders", "github.com/other/lib", "v1.0.0", "fork", false},
		{"github.com/acme/orders", "github.com/acme/kit", "v0.0.0", "../elsewhere", false},
	} {
		service := Module{Dir: filepath.Join(root, "repo", "orders"), Path: test.service}
		if got := service.Shares(Replacement{Path: test.module, Version: test.version, Dir: filepath.Join(root, "repo", test.dir)}); got != test.want {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}

func TestServicesIn(t *testing.T) {
	root := t.TempDir()
	for mains, want := range map[string]string{
		"cmd/api cmd/worker":            "",
		". tools/gen examples/one":      "",
		"a/cmd/api a/cmd/worker":        "",
		"a/cmd/api a/tools/gen b c/cmd": "a b c",
	} {
		dirs := slicex.Map(strings.Fields(mains), func(dir string) string { return filepath.Join(root, dir) })
		wantDirs(t, root, ServicesIn(root, dirs), want)
	}
}
