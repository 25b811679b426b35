//go:build !unix

package runner

import "time"

// processCPU returns zero: CPU time is measured only on Unix.
func processCPU() time.Duration { return 0 }
