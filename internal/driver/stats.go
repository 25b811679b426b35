package driver

import (
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/runner"
)

func printStats(w io.Writer, s runner.Stats) {
	fmt.Fprintf(w, "packages analysed:  %d (%d skipped)\n", s.Packages, s.Skipped)
	fmt.Fprintf(w, "functions analysed: %d of %d\n", s.Functions, s.Read)
	fmt.Fprintf(w, "given up on:        %s\n", given(s.Capped))
	for _, p := range s.Phases {
		fmt.Fprintf(w, "%-19s %s\n", p.Name+":", p.Took.Round(time.Millisecond))
	}
	var mem runtime.MemStats
	runtime.ReadMemStats(&mem)
	fmt.Fprintf(w, "memory from system: %d MB\n", mem.Sys>>20)
}

// maxNamed is how many functions are named that were given up on.
const maxNamed = 5

// given counts and names functions that were given up on.
func given(capped []string) string {
	if len(capped) == 0 {
		return "no function"
	}
	names := slices.Sorted(slices.Values(capped))
	more := ""
	if len(names) > maxNamed {
		names, more = names[:maxNamed], ", ..."
	}
	return fmt.Sprintf("%s on some paths (%s%s)", count(len(capped), "function"), strings.Join(names, ", "), more)
}
