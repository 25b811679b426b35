package load

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"
	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/goflags"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

// This file keeps the go command from writing to the user's files. Even go list does so in two cases:
//
//   - In a workspace, it adds the checksums that go.work.sum lacks.
//   - Under -mod=mod, it updates go.mod and go.sum.
//
// In both, it is first forbidden to write. If it fails for that reason, it runs again on copies.

func (env goEnv) isWorkspace() bool { return env.GOWORK != "" && env.GOWORK != "off" }

func (env goEnv) updatesModules() bool { return goflags.Value(env.GOFLAGS, "mod") == "mod" }

// listUpdating lists the packages of a module under -mod=mod.
func listUpdating(ctx context.Context, cfg Config, env goEnv) (Graph, error) {
	cfg.skipsVendor = true // as under -mod=mod, but with -mod=readonly
	l, err := list(ctx, cfg, env)
	if g := (Graph{l}); g.failsWith(err, needsUpdate) || g.failsWith(err, lacksRequirement) {
		if updated, err := listWithCopy(ctx, cfg, env.GOMOD); err == nil {
			return updated, nil
		}
	}
	return Graph{l}, err
}

// runList runs the go command for the patterns.
func (l *loader) runList(ctx context.Context, patterns []string) ([]*packages.Package, error) {
	config := l.packagesConfig(ctx)
	if !l.env.isWorkspace() {
		return packages.Load(config, patterns...)
	}
	sumFile := l.env.GOWORK + ".sum"
	sums, err := l.contents(sumFile)
	if err != nil && !isMissing(err) {
		return nil, err
	}
	config.Overlay = map[string][]byte{sumFile: sums} // the go command does not write to a file of the overlay
	maps.Copy(config.Overlay, l.cfg.Overlay)
	roots, err := packages.Load(config, patterns...)
	switch {
	case err != nil && needsUpdate.MatchString(err.Error()):
	case err == nil && len(roots) == 0 && slices.ContainsFunc(patterns, relpath.IsGoFile): // go/packages then drops the error
	default:
		return roots, err
	}
	dir, err := os.MkdirTemp("", "deliverylint")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	work := filepath.Join(dir, "go.work")
	if err := errors.Join(l.copyWorkFile(work), os.WriteFile(work+".sum", sums, 0o600)); err != nil {
		return nil, err
	}
	config.Env = append(config.Env, "GOWORK="+work)
	return packages.Load(config, patterns...)
}

// copyWorkFile writes go.work under another name, with absolute paths.
func (l *loader) copyWorkFile(name string) error {
	data, errRead := l.contents(l.env.GOWORK)
	work, errParse := modfile.ParseWork(l.env.GOWORK, data, nil)
	if err := errors.Join(errRead, errParse); err != nil {
		return err
	}
	resolve := func(line *modfile.Line, dir string) { // the directory ends the line
		line.Token[len(line.Token)-1] = modfile.AutoQuote(relpath.Resolve(filepath.Dir(l.env.GOWORK), dir))
	}
	for _, use := range work.Use {
		resolve(use.Syntax, use.Path)
	}
	for _, r := range work.Replace {
		if r.New.Version == "" {
			resolve(r.Syntax, r.New.Path)
		}
	}
	return os.WriteFile(name, modfile.Format(work.Syntax), 0o600)
}
