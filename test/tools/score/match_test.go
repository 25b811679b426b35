package main

import "testing"

func TestSameFunction(t *testing.T) {
	for _, test := range []struct {
		labelled, reported string
		want               bool
	}{
		{"Worker.Handle", "(*Worker).Handle$1", true},
		{"jobs.Worker.Handle", "(*Worker[a.T]).Handle", true},
		{"Handle", "(Worker).Handle", true},
		{"jobs.Handle", "Handle", true},
		{"Worker.Handle", "(*Mailer).Handle", false},
		{"Worker.Handle", "Handle", false},
		{"Worker.Handle", "(*Worker).Close", false},
	} {
		if got := sameFunction(test.labelled, test.reported); got != test.want {
			t.Errorf("sameFunction(%q, %q) = %t", test.labelled, test.reported, got)
		}
	}
}
