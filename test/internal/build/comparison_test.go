package build

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestCPUTimeRejectsFailingRun(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the builds are shell scripts")
	}
	for _, test := range []struct{ script, want string }{
		{"echo 'panic: oops' >&2; exit 2", "panic: oops"},
		{"echo {}; kill -KILL $$", "killed"},
		{`echo '{"errors": [{"message": "timed out after 15m0s"}]}'; exit 2`, "timed out"},
		{`echo '{"errors": [{"message": "undefined: x"}]}'; exit 2`, ""},
		{`echo '{"findings": [{}]}'; exit 1`, ""},
	} {
		b := &Build{binary: filepath.Join(t.TempDir(), "deliverylint")}
		if err := os.WriteFile(b.binary, []byte("#!/bin/sh\n"+test.script+"\n"), 0o777); err != nil {
			t.Fatal(err)
		}
		_, err := b.cpuTime(Module{Checkout: t.TempDir()})
		if (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want %q", test.script, err, test.want)
		}
	}
}
