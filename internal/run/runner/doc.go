// Package runner analyzes whole modules. It knows nothing of flags, terminals or
// output formats, and writes no files outside the cache.
//
// # Finding modules
//
// [Analyze] turns the patterns of a [Config] into jobs, one for each module of package repo
// (patterns.go, modules.go). File arguments and changed files select jobs
// too (files.go, changed.go), and so do arguments that name findings (named.go).
// A pattern that names none of the user's code is an error (badpatterns.go).
//
// # Running a job
//
// A job (job.go) reads the settings and loads the packages (module.go), runs the rules
// (analyze.go, ruleruns.go), applies ignore comments (suppress.go) and suggests fixes (fix.go). Its
// outcome holds no syntax, so it can be cached. A job that fails or runs out of time
// becomes a problem in the result, and does not stop the others. What a job could not read
// or use is reported as well (gaps.go, nested.go, unbuilt.go, warnings.go, and package idle).
//
// A job includes the shared modules of its repository, and the results of several jobs for such code
// are merged (services.go, shared.go). unloaded.go tells whether a broken package concerns a change.
//
// [Result.Filter] then removes the findings that the caller did not ask for (filter.go,
// baseline.go) and those that are withheld (withheld.go), and [Result.PlanFixes] verifies a set of fixes by analyzing the edited code.
// A baseline entry or an answer is stale only if the run has seen its code (coverage.go, unseen.go).
//
// # Comparing revisions
//
// For [Config.Compare], the jobs that a change can affect run on the other revision too,
// which is read through an overlay (compare_relevant.go, compare_revision.go). compare.go
// hands the two results to package compare, and compare_account.go says what could not be compared.
//
// # Checking settings
//
// [CheckSettings] analyzes a module with and without each entry of its settings
// (settingscheck.go), and lists what the requirements match (required.go).
//
// # The map and the review
//
// [Map] and the questions of a [Review] come from the same jobs (map.go, review.go).
package runner
