package crash

import (
	"slices"
	"strings"
	"testing"
)

func TestRetry(t *testing.T) {
	// The functions whose names start with x panic while main is being examined.
	analyze := func(names string) ([]string, error) {
		return Retry(func(omitted Omissions) (done []string, _ error) {
			defer Blame(new("main"))
			for name := range Each(strings.Fields(names), strings.Clone) {
				switch {
				case omitted[name] != "" && name != "xagain":
				case name[0] == 'x':
					panic("oops")
				default:
					done = append(done, name)
				}
			}
			return done, nil
		})
	}
	if done, err := analyze("a x1 b x2 c"); err != nil || !slices.Equal(done, []string{"a", "b", "c"}) {
		t.Errorf("got %q, %v", done, err)
	}
	for names, culprit := range map[string]string{"a xagain": "xagain", "x1 x2 x3 x4 x5 x6 x7 x8 x9": "x9"} {
		if _, err := analyze(names); err == nil || !strings.HasPrefix(err.Error(), "function "+culprit+": internal error in crash.TestRetry") {
			t.Errorf("%s: got %v", names, err)
		}
	}
}
