package judge

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestTrace(t *testing.T) {
	for _, test := range []struct {
		name   string
		record func(*Trace)
		want   string
	}{
		{"repeats are counted", func(trace *Trace) {
			trace.Operation("A", "SELECT 1", "")
			trace.Operation("A", "SELECT 1", "")
			trace.Operation("B", "SELECT 1", "")
			trace.Waits("A", "waits")
		}, "1. Process A goes on.\n     SELECT 1 (2 times)   <-- waits\n2. Process B goes on.\n     SELECT 1\n"},
		{"both deliveries of a duplicate are shown", func(trace *Trace) {
			trace.Delivers("A", "message 1", "{}")
			trace.IsDuplicateNext = true
			trace.Delivers("A", "message 1", "{}")
			trace.Begins(Nobody, "an hour passes", "")
			trace.Operation("A", "COMMIT", "")
		}, "Message 1 is {}.\n1. Message 1 is delivered.\n2. Message 1 is delivered again.   <-- injected fault: duplicate\n" +
			"3. An hour passes.\n4. The service goes on.\n     COMMIT\n"},
		{"a brief trace keeps remarks", func(trace *Trace) {
			trace.IsBrief = true
			trace.Operation("A", "BEGIN", "")
			trace.Operation("A", "COMMIT", "FAILS")
		}, "     COMMIT   <-- injected fault: FAILS\n"},
		{
			"a crash at once",
			func(trace *Trace) { trace.Crashes("A", trace.Operation("A", "COMMIT", "CRASHES")) },
			"     COMMIT   <-- injected fault: CRASHES\n",
		},
		{"a crash after more has happened", func(trace *Trace) {
			line := trace.Operation("A", "COMMIT", "CRASHES")
			trace.Event("A", "answers", "")
			trace.Crashes("A", line)
		}, "     COMMIT   <-- injected fault: HANGS\n   The service answers.\n" +
			"   The service still has no response to the operation that hangs.   <-- injected fault: the process CRASHES\n"},
		{"usual output is left out", func(trace *Trace) {
			var faultFree Trace
			faultFree.Prints("A", "10:00:01 handles m1")
			trace.Usual = faultFree.Printed
			trace.Prints("A", "10:00:07 handles m2")
			trace.Prints("A", "gives up")
		}, "The program prints this only here:\n  gives up\n"},
		{"output has no colors and no stacks", func(trace *Trace) {
			for _, line := range []string{"\x1b[31mpanic:\tno\x1b[0m", " ", "goroutine 1 [running]:", "main.main()", "\tm/main.go:9 +0x1d"} {
				trace.Prints("A", line)
			}
			trace.Prints("B", "starts")
		}, "The last output of the program:\n  A: panic: no\n      at m/main.go:9\n  B: starts\n"},
	} {
		var trace Trace
		test.record(&trace)
		if trace.String() != test.want {
			t.Errorf("%s: got\n%swant\n%s", test.name, trace, test.want)
		}
	}
}

func TestLongTrace(t *testing.T) {
	var trace Trace
	for i := range 200 {
		trace.Event("A", fmt.Sprint(i), map[int]string{100: "FAILS"}[i])
		trace.Prints("A", fmt.Sprintf("<%d>", i))
	}
	for _, want := range []string{" 20.\n   ...\n   The service 80.\n", " 120.\n   ...\n   The service 179.\n", "program:\n  <188>\n"} {
		if !strings.Contains(trace.String(), want) {
			t.Errorf("no %q in\n%s", want, trace)
		}
	}
	if trace.LastLine() != "199" || !trace.HasPrinted("<199>") || trace.HasPrinted("<187>") {
		t.Error("the end is not kept")
	}
}

func TestExplain(t *testing.T) {
	var trace Trace
	expect := func(want string) {
		t.Helper()
		if got := trace.Explain(errors.New("it fails")).Error(); !strings.HasPrefix(got+"|", want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	expect("it fails|")
	trace.Prints("A", "no")
	expect("it fails.\nThe last output")
	trace.Begins("A", "starts", "")
	expect("without any fault, it fails.\nWhat happened:\n1. The service starts.")
}
