package deliverytest

// This file prints the first failure of a test before its report, which must wait for all scenarios.

// A firstFailure shows one failure of a test as soon as it is known.
type firstFailure struct {
	// out is the console of the test.
	out console
	// isShown is true if a failure has been shown, and has not been withdrawn.
	isShown bool
}

// show prints the summary of a failure, unless another has been shown.
func (f *firstFailure) show(summary string) {
	if !f.isShown {
		addSecretsOfTest(f.out.secrets) // Setup or Start may have loaded further variables
		f.print("first failure (the report follows): " + summary)
	}
	f.isShown = true
}

// withdraw tells the user that the failure shown, if any, does not count, since the test begins again.
func (f *firstFailure) withdraw() {
	if f.isShown {
		f.print("that failure does not count. The program has worked after it seemed idle, so the test begins again with longer waits")
	}
	f.isShown = false
}

// print writes a line to standard output, since go test holds back the log of a test unless it has -v.
func (f *firstFailure) print(line string) { f.out.print(f.out.t.Name() + ": " + line) }
