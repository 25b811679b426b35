package crash

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func dereference() { _ = *(*[]int)(nil); panic("unreachable") }

func complain() { panic("two\nlines") }

// stderrOf returns what f writes to standard error.
func stderrOf(t *testing.T, f func()) string {
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	defer func(old *os.File) { os.Stderr = old }(os.Stderr)
	os.Stderr = file
	f()
	text, err := os.ReadFile(file.Name())
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestPanicBecomesOneLine(t *testing.T) {
	inGoroutine := func() {
		var g Group
		g.Go(func() {})
		g.Go(complain)
		g.Wait()
	}
	for _, test := range []struct {
		f    func()
		want string
	}{
		{dereference, "internal error in crash.dereference: runtime error: invalid memory address"},
		{complain, "internal error in crash.complain: two lines; please report it at https://"},
		{inGoroutine, "internal error in crash.complain: two lines; please report it at https://"},
	} {
		if err := Try(test.f); err == nil || !strings.HasPrefix(err.Error(), test.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("got %v, want one line that starts with %q", err, test.want)
		}
	}
	if err := Try(func() {}); err != nil {
		t.Errorf("without a panic: %v", err)
	}
}

func TestStackOnRequest(t *testing.T) {
	for value, want := range map[string]bool{"": false, "0": false, "1": true} {
		t.Setenv(StackVariable, value)
		printed := stderrOf(t, func() { _ = Try(complain) })
		if got := strings.Contains(printed, "crash.complain("); got != want || !want && printed != "" {
			t.Errorf("%s=%s prints %q", StackVariable, value, printed)
		}
	}
}
