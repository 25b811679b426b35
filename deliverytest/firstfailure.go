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
	f.out.t.Helper()
	if !f.isShown {
		addSecretsOfTest(f.out.secrets) // Setup or Start may have loaded further variables
		f.out.printNow("first failure (the report follows): " + summary)
	}
	f.isShown = true
}

// withdraw tells the user that the failure shown, if any, does not count, since the test begins again.
func (f *firstFailure) withdraw() {
	f.out.t.Helper()
	if f.isShown {
		f.out.printNow("that failure does not count. The program has worked after it seemed idle, so the test begins again with longer waits")
	}
	f.isShown = false
}
