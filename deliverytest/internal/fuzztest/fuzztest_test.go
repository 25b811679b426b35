package fuzztest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var seeds = []string{"SELECT 'a'", "DELETE FROM b; -- c", ""}

// A recorder is a reporter that keeps the error messages.
type recorder []string

func (r *recorder) Failed() bool { return len(*r) > 0 }

func (r *recorder) Errorf(format string, args ...any) {
	*r = append(*r, fmt.Sprintf(format, args...))
}

func TestMutationsAreRepeatableAndVaried(t *testing.T) {
	var first, second []string
	tryMutations(t, mutations, seeds, func(input string) { first = append(first, input) })
	tryMutations(t, mutations, seeds, func(input string) { second = append(second, input) })
	if !slices.Equal(first, second) {
		t.Error("two runs tried different inputs")
	}
	slices.Sort(first)
	if distinct := len(slices.Compact(first)); distinct < mutations/2 {
		t.Errorf("only %d of %d inputs are distinct", distinct, mutations)
	}
}

func TestFailingInputIsReported(t *testing.T) {
	for name, fail := range map[string]func(*recorder){
		"error": func(r *recorder) { r.Errorf("wrong") },
		"panic": func(*recorder) { panic("wrong") },
	} {
		t.Run(name, func(t *testing.T) {
			var r recorder
			var last string
			// No seed has both of these words, so only a mutation can fail.
			fails := func(input string) bool {
				return strings.Contains(input, "SELECT") && strings.Contains(input, "FROM")
			}
			func() {
				defer func() { _ = recover() }()
				tryMutations(&r, mutations, seeds, func(input string) {
					last = input
					if fails(input) {
						fail(&r)
					}
				})
			}()
			if !fails(last) || !r.Failed() || !strings.HasSuffix(r[len(r)-1], strconv.Quote(last)) {
				t.Errorf("the last input is %q, and the errors are %q", last, r)
			}
		})
	}
}

// FuzzRun checks that Run calls the target with the mutations in the subtest of the first seed.
func FuzzRun(f *testing.F) {
	calls := 0
	Run(f, seeds, func(t *testing.T, _ []byte) {
		calls++
		if calls == 1 && t.Name() == "FuzzRun/seed#0" {
			t.Cleanup(func() {
				if calls != 1+mutations {
					t.Errorf("the target was called %d times, want %d", calls, 1+mutations)
				}
			})
		}
	})
}
