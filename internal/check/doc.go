// Package check collects the verdicts and findings of one rule.
//
// A rule is a function that takes a [Pass]. It visits each of its sites once and
// calls [Pass.Report] for a violation or [Pass.Add] with the reason why there is
// none. The pass merges the reasons by source position, so all paths, call chains
// and generic instances of a call share one result. Every output of the command is
// rendered from these results.
//
// The path walk is tuned for few false findings: it disregards some effects and
// stops at limits. The absence of a candidate is therefore not enough for a safe
// verdict. A rule confirms it with a [Search], which ignores path conditions and
// looks for anything around the site that the walk did not account for.
//
// A safe verdict assumes that the catalog and annotations are correct, that a
// library which was not read has no effect unless its name suggests one, and that
// an exported function without callers is an entry point.
package check
