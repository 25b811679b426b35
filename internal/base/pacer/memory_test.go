package pacer

import (
	"testing"
	"testing/fstest"
)

func TestAvailableMemory(t *testing.T) {
	const meminfo = "MemTotal:        8000 kB\nMemFree:         10 kB\n"
	for name, test := range map[string]struct {
		files map[string]string
		want  int64
	}{
		"another system": {nil, 0},
		"no limit": {map[string]string{
			"proc/meminfo": meminfo, "proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "max\n",
		}, 8000 << 10},
		"limit of an enclosing group": {map[string]string{
			"proc/meminfo": meminfo, "proc/self/cgroup": "0::/pod/job\n",
			"sys/fs/cgroup/pod/memory.max": "4096\n", "sys/fs/cgroup/pod/job/memory.max": "8192\n",
		}, 4096},
		"version 1 in a container": {map[string]string{
			"proc/meminfo": meminfo, "proc/self/cgroup": "5:cpu,cpuacct:/docker/1f\n4:memory:/docker/1f\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "4096\n",
		}, 4096},
		"version 1 without a limit": {map[string]string{
			"proc/meminfo": meminfo, "proc/self/cgroup": "4:memory:/\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
		}, 8000 << 10},
		"malformed": {map[string]string{"proc/meminfo": "MemTotal: much", "proc/self/cgroup": "?\n0::/../..\n"}, 0},
	} {
		root := fstest.MapFS{}
		for name, text := range test.files {
			root[name] = &fstest.MapFile{Data: []byte(text)}
		}
		if got, ok := availableMemory(root); got != test.want || ok != (test.want > 0) {
			t.Errorf("%s: got %d, %t; want %d", name, got, ok, test.want)
		}
	}
}
