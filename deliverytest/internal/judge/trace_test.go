package judge

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestStory(t *testing.T) {
	for _, test := range []struct {
		name string
		tell func(*Trace)
		want string
	}{
		{"repeats are counted", func(s *Trace) {
			s.Operation("A", "SELECT 1", "")
			s.Operation("A", "SELECT 1", "")
			s.Operation("B", "SELECT 1", "")
			s.Waits("A", "waits")
		}, "  A     SELECT 1 (2 times)   <-- waits\n  B     SELECT 1\n"},
		{"a brief one keeps remarks", func(s *Trace) {
			s.IsBrief = true
			s.Operation("A", "BEGIN", "")
			s.Operation("A", "COMMIT", "FAILS")
		}, "  A     COMMIT   <-- FAILS\n"},
		{"a crash at once", func(s *Trace) { s.Crashes("A", s.Operation("A", "COMMIT", "CRASHES")) }, "  A     COMMIT   <-- CRASHES\n"},
		{"a crash after more has happened", func(s *Trace) {
			line := s.Operation("A", "COMMIT", "CRASHES")
			s.Event("A", "answers", "")
			s.Crashes("A", line)
		}, "  A     COMMIT   <-- HANGS\n  A answers\n  A still has no response to the operation that hangs   <-- the process CRASHES\n"},
		{"usual output is left out", func(s *Trace) {
			var undisturbed Trace
			undisturbed.Prints("A", "10:00:01 handles m1")
			s.Usual = undisturbed.Printed
			s.Prints("A", "10:00:07 handles m2")
			s.Prints("A", "gives up")
		}, "The program prints this only here:\n  A gives up\n"},
		{"output has no colors and no stacks", func(s *Trace) {
			for _, line := range []string{"\x1b[31mpanic:\tno\x1b[0m", " ", "goroutine 1 [running]:", "main.main()"} {
				s.Prints("A", line)
			}
			s.Prints("B", "starts")
		}, "The last output of the program:\n  A panic: no\n  A goroutine 1 [running]:\n  B starts\n"},
	} {
		var s Trace
		if test.tell(&s); s.String() != test.want {
			t.Errorf("%s: got\n%swant\n%s", test.name, s, test.want)
		}
	}
}

func TestLongStory(t *testing.T) {
	var s Trace
	for i := range 200 {
		s.Event("A", fmt.Sprint(i), map[int]string{100: "FAILS"}[i])
		s.Prints("A", fmt.Sprintf("<%d>", i))
	}
	for _, want := range []string{"A 20\n    ...\n  A 80\n", "A 120\n    ...\n  A 179\n", "program:\n  A <188>\n"} {
		if !strings.Contains(s.String(), want) {
			t.Errorf("no %q in\n%s", want, s)
		}
	}
	if s.LastLine() != "199" || !s.HasPrinted("<199>") || s.HasPrinted("<187>") {
		t.Error("the end is not kept")
	}
}

func TestExplain(t *testing.T) {
	var s Trace
	check := func(want string) {
		t.Helper()
		if got := s.Explain(errors.New("it fails")).Error(); !strings.HasPrefix(got+"|", want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	check("it fails|")
	s.Prints("A", "no")
	check("it fails.\nThe last output")
	s.Event("A", "starts", "")
	check("without any fault, it fails.\nWhat happened:\n  A starts")
}
