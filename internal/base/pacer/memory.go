package pacer

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
)

// availableMemory returns the bytes that the process may use, according to the root file system of
// Linux: the least of the machine's memory and the limits of its control groups.
func availableMemory(root fs.FS) (size int64, ok bool) {
	read := func(name string) string {
		text, _ := fs.ReadFile(root, name) // a file that is missing sets no limit
		return string(text)
	}
	var sizes []int64
	add := func(text string, unit int64) {
		if n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64); err == nil && n > 0 { // and not "max"
			sizes = append(sizes, n*unit)
		}
	}
	if _, rest, ok := strings.Cut(read("proc/meminfo"), "MemTotal:"); ok {
		total, _, _ := strings.Cut(rest, "kB")
		add(total, 1024)
	}
	for line := range strings.Lines(read("proc/self/cgroup")) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":") // as in 4:memory:/docker/1f
		controllers, group, _ := strings.Cut(rest, ":")
		var mount, file string
		switch {
		case controllers == "": // version 2
			mount, file = "sys/fs/cgroup", "memory.max"
		case slices.Contains(strings.Split(controllers, ","), "memory"):
			mount, file = "sys/fs/cgroup/memory", "memory.limit_in_bytes"
		default:
			continue
		}
		// The limit of each enclosing group applies. A container may see its own group as the top one.
		for group = path.Clean("/" + group); ; group = path.Dir(group) {
			add(read(path.Join(mount, group, file)), 1)
			if group == "/" {
				break
			}
		}
	}
	if len(sizes) == 0 {
		return 0, false
	}
	return slices.Min(sizes), true
}
