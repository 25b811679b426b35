package driver

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/base/envvar"
	"github.com/deliverylint/deliverylint/internal/cli/report"
)

// cacheDir returns the cache directory for a value of -cache, or "" for no cache.
func (e Env) cacheDir(flag string) (string, error) {
	switch flag {
	case "on", "":
		return cache.Dir(envvar.Get(e.Environ, cache.Variable), e.UserCacheDir)
	case "off":
		return "", nil
	}
	return "", fmt.Errorf("-cache must be on or off; %s sets the directory", cache.Variable)
}

const cacheUsage = `Usage:
  deliverylint cache info     print the directory and size of the cache
  deliverylint cache clean    empty the cache

The cache holds results, lists of packages and the declarations of dependencies.
It is in the user's cache directory. Set ` + cache.Variable + ` to an
absolute path to move it, or to off to disable it.
`

func runCache(_ context.Context, env Env, args []string) (int, error) {
	if slices.ContainsFunc(args, isHelpFlag) {
		fmt.Fprint(env.Stdout, cacheUsage)
		return exitClean, nil
	}
	if len(args) != 1 || args[0] != "info" && args[0] != "clean" {
		return exitFailed, errors.New("cache takes one argument: info or clean")
	}
	dir, err := env.cacheDir("on")
	switch {
	case err != nil:
		return exitFailed, err
	case dir == "":
		fmt.Fprintln(env.Stdout, "the cache is off")
	case args[0] == "clean":
		return exitClean, cache.Trim(dir, 0)
	default:
		entries, size := cache.Usage(dir)
		fmt.Fprintf(env.Stdout, "directory: %s\nentries:   %d\nsize:      %.1f of %d MiB\n",
			report.Printable(dir), entries, float64(size)/(1<<20), cache.MaxSize>>20)
	}
	return exitClean, nil
}
