// Package explain presents analysis results to users.
//
// For the effects command, it formats functions, values and effects as text.
//
// For the declare command, it infers the annotations that give per-package
// analysis what only whole-module analysis can see. Each interface method,
// function-typed field and cross-package handler is a [Site]. The effects of a
// site's implementations are merged into annotations, which are omitted if
// callers already see those effects through their imports. Statements are
// described column by column only if all implementations agree.
//
// Inference assumes that the module contains every implementation. Annotations
// cannot express the order of a write and a publish within one call.
package explain
