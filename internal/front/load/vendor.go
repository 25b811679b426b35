package load

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"golang.org/x/mod/modfile"
)

var blamesVendor = regexp.MustCompile(`inconsistent vendoring|-mod=vendor|\bvendor[/\\]`)

// listVendored lists an overlay whose requirements differ from those in vendor/modules.txt,
// which the go command always reads from disk.
//
// There are two ways. With the go.mod files on disk, it accepts the vendor directory, but only
// the packages that are listed there. Without that directory, it may have to download modules.
// The first is exact only if the overlay holds the old vendored files, and is then preferred.
func listVendored(ctx context.Context, cfg Config) (Graph, bool) {
	onDisk, downloaded := cfg, cfg
	onDisk.Overlay, downloaded.skipsVendor = maps.Clone(cfg.Overlay), true
	hasOldVendor := false
	for name, data := range cfg.Overlay {
		switch filepath.Base(name) {
		case "modules.txt":
			hasOldVendor = true
		case "go.mod":
			// Under another module path, the overlaid imports would not resolve.
			if now, _ := os.ReadFile(name); modfile.ModulePath(now) == modfile.ModulePath(data) {
				delete(onDisk.Overlay, name)
			}
		}
	}
	attempts := []Config{downloaded, onDisk}
	if hasOldVendor {
		slices.Reverse(attempts)
	}
	isMissing := func(n *node) bool { return !n.main && len(n.meta.Errors) > 0 }
	for _, attempt := range attempts {
		if g, err := List(ctx, attempt); err == nil && !slices.ContainsFunc(g.loader.nodes, isMissing) {
			return g, true
		}
	}
	return Graph{}, false
}
