package state

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
)

// FuzzTokensIn checks that tokensIn finds what tokenPattern finds.
func FuzzTokensIn(f *testing.F) {
	gap := strings.Repeat("word ", 20)
	seeds := []string{
		gap + "abcdefab-abcd-abcd-abcd-abcdefabcdef" + gap + "1999-01-05T10:00:00.123456789+01:00" + gap,
		gap + "1799143200123456789.5" + gap + "INV20270105T100000" + gap + "x1799143200",
	}
	fuzztest.RunN(f, 1000, seeds, func(t *testing.T, text string) {
		if got, want := tokensIn(text), tokenPattern.FindAllString(text, -1); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestMemo(t *testing.T) {
	var memo Memo[string]
	large := strings.Repeat("a", 1<<16)
	var computed []string
	for _, name := range strings.Fields("a b a b c d e f g h i b a") {
		got := memo.Of(name, large, func() string {
			computed = append(computed, name)
			return name
		})
		if got != name {
			t.Errorf("got %s for %s", got, name)
		}
	}
	if got := strings.Join(computed, " "); got != "a b c d e f g h i a" {
		t.Errorf("the memo has computed %s", got)
	}
}
