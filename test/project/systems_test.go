package project

import (
	"os"
	"testing"

	"golang.org/x/tools/go/packages"
)

// TestOtherSystems type-checks the public packages and all that they import, as they are built for
// Windows and macOS. Generating the code too would take over ten times as long; make release does that.
func TestOtherSystems(t *testing.T) {
	for system, arch := range map[string]string{"windows": "amd64", "darwin": "arm64"} {
		cfg := &packages.Config{Mode: packages.LoadAllSyntax, Env: append(os.Environ(), "GOOS="+system, "GOARCH="+arch, "CGO_ENABLED=0")}
		roots, err := packages.Load(cfg, "./cmd/deliverylint", "./plugin", "./analysistest")
		if err != nil {
			t.Fatal(err)
		}
		for pkg := range packages.Postorder(roots) {
			for _, err := range pkg.Errors {
				t.Errorf("%s: %v", system, err)
			}
		}
	}
}
