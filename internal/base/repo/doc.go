// Package repo describes a repository: which modules it has, which of them are the team's own,
// which services use each, and whose migrations apply. All commands and drivers ask it.
//
//	platform/go.mod            // a shared module
//	services/orders/go.mod     // a service that imports it
//	services/orders/migrations
//	services/billing/go.mod    // another
//
// A service may get platform through go.work, through a replace directive, or as a vendored copy of
// that replacement. These only tell the go command where to look, so the answers here are the same
// for all three (model.go, owners.go). One module may also hold several services (services.go).
//
// The package reads files, and does not run the go command. It skips an invalid go.mod or go.work
// file, which the go command reports when the module is loaded.
package repo
