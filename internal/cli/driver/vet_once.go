package driver

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/rogpeppe/go-internal/lockedfile"

	"github.com/deliverylint/deliverylint/internal/cli/shares"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

var errReported = errors.New("another unit has reported that the analysis failed")

// analyzeOncePerVet analyzes the module in the first unit of a go vet run, while the
// others wait for the result. They exchange it in the go command's temporary directory,
// which lasts for one run.
func analyzeOncePerVet(ctx context.Context, env Env, cfg runner.Config, configFile string) (*shares.Module, error) {
	work := filepath.Dir(filepath.Dir(configFile)) // go-build123/b001/vet.cfg
	if !strings.HasPrefix(filepath.Base(work), "go-build") {
		return analyzeShares(ctx, env, cfg)
	}
	file := filepath.Join(work, fmt.Sprintf("deliverylint-%x", sha256.Sum256([]byte(cfg.Dir))))
	unlock, err := lockedfile.MutexAt(file + ".lock").Lock()
	if err != nil {
		return nil, err
	}
	defer unlock()
	if data, err := os.ReadFile(file); err == nil {
		if len(data) == 0 {
			return nil, errReported
		}
		module := new(shares.Module)
		return module, gob.NewDecoder(bytes.NewReader(data)).Decode(module)
	}
	// The file stays empty if the analysis fails or the process is killed.
	out, err := os.Create(file)
	if err != nil {
		return nil, err
	}
	module, err := analyzeShares(ctx, env, cfg)
	if errors.Is(err, load.ErrNoPackages) { // the units are all outside ./...
		module, err = new(shares.Module), nil
	}
	if err == nil {
		err = gob.NewEncoder(out).Encode(module)
	}
	return module, errors.Join(err, out.Close())
}

// analyzeShares analyzes a module and says if that was incomplete.
func analyzeShares(ctx context.Context, env Env, cfg runner.Config) (*shares.Module, error) {
	module, err := shares.Analyze(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if module.Notice != "" {
		fmt.Fprintln(env.Stderr, "deliverylint:", module.Notice)
	}
	for _, omission := range module.Omissions {
		fmt.Fprintln(env.Stderr, "deliverylint: note:", omission)
	}
	// go vet does not say which packages it was given.
	module.MoveToServices(cfg.RepoPaths(), func(string) bool { return true })
	module.FoldHelpers(false)
	return module, nil
}
