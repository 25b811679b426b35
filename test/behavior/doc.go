// Package behavior tests what fixes do at run time.
//
// Each directory in testdata is a suite: a main package that runs the service named
// by its argument, one package for each service, and a settings file. A test builds
// the suite before and after deliverylint fixes it, runs both programs against real
// servers, and checks the rows and messages that they produce.
//
// Set DELIVERYLINT to the path of a binary to test it instead of this checkout.
package behavior
