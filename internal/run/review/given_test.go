package review

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
)

func TestReadGivenRejectsFurtherText(t *testing.T) {
	const doc = `{"answers": []}`
	if _, err := ReadGiven("in", strings.NewReader(doc+"\n")); err != nil {
		t.Error(err)
	}
	for _, test := range []struct{ rest, want string }{
		{"}", "in:1: text follows the document"},
		{doc, "in:1: text follows the document"},
		{strings.Repeat(" ", yamlfile.MaxSize) + doc, "in: the answers are larger than"},
	} {
		if _, err := ReadGiven("in", strings.NewReader(doc+test.rest)); err == nil || !strings.HasPrefix(err.Error(), test.want) {
			t.Errorf("got %v, want %s", err, test.want)
		}
	}
}
