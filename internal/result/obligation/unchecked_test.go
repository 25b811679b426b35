package obligation

import (
	"strings"
	"testing"
)

func TestListsAreShort(t *testing.T) {
	const maxItems, maxWords = 4, 40
	for kind := Outbox; kind <= Requirement; kind++ {
		list := kind.Unchecked(Names{})
		if n := len(list.Items); n == 0 || n > maxItems || list.Test == "" {
			t.Errorf("%s: %d items, and the test %q", kind, n, list.Test)
		}
		for _, line := range append(list.Items, list.Test) {
			if n := len(strings.Fields(line)); n > maxWords {
				t.Errorf("%s: %d words in %q", kind, n, line)
			}
		}
	}
}

func TestListsNameWhatRepairsRestOn(t *testing.T) {
	for _, test := range []struct {
		kind       Kind
		names      Names
		has, lacks []string
	}{
		{Outbox, Names{Publishes: []string{"bus.Send"}, Outboxes: []string{"events"}}, []string{"bus.Send", "the table events"}, nil},
		{OrderingGuard, Names{}, []string{"any version or time", "any guard on a status"}, nil},
		{OrderingGuard, Names{States: []string{"stage"}}, []string{"the guard on stage"}, []string{"sender"}},
		{OrderingGuard, Names{Versions: []string{"seq"}}, []string{"compared with seq"}, []string{"guard on"}},
		{DuplicateCheck, Names{States: []string{"stage"}}, []string{"the condition on stage"}, []string{"is always set"}},
		{DuplicateCheck, Names{Keys: []string{"the key id"}}.Join(Names{States: []string{"stage"}}), []string{"the key id is", "stage"}, nil},
	} {
		text := strings.Join(test.kind.Unchecked(test.names).Items, "\n")
		for _, want := range test.has {
			if !strings.Contains(text, want) {
				t.Errorf("%s with %+v lacks %q:\n%s", test.kind, test.names, want, text)
			}
		}
		for _, unwanted := range test.lacks {
			if strings.Contains(text, unwanted) {
				t.Errorf("%s with %+v has %q:\n%s", test.kind, test.names, unwanted, text)
			}
		}
	}
}
