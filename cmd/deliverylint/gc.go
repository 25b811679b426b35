package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// tuneGC lets the heap grow by a fixed amount plus a fraction of its live size
// between collections. Most of what a run allocates early stays live, so the default
// of doubling wastes time on small modules and memory on large ones.
func tuneGC() {
	if os.Getenv("GOGC") != "" {
		return
	}
	const (
		headroom    = 128 << 20
		largeHeap   = 1 << 30
		minimumHeap = 4 << 20 // the runtime scales this by the percentage
	)
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	growPercent := 35
	if live[0].Value.Uint64() > largeHeap {
		growPercent = 25
	}
	debug.SetGCPercent(growPercent + int(100*headroom/max(live[0].Value.Uint64(), minimumHeap)))
	// Run again after the next collection.
	runtime.AddCleanup(new(*int), func(struct{}) { tuneGC() }, struct{}{})
}
