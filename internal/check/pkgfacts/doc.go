// Package pkgfacts carries the IR from one package to its importers under drivers
// that analyze one package at a time, such as nogo and go vet -perpackage.
//
// # Algorithm
//
// Each package exports a table with the IR of the functions that have an effect,
// return a handle or take a delivery to supplied code, and with what linking needs:
// method sets as hashes, the types converted to interfaces, the immediate sources
// of each location that holds functions, and annotations. A
// [Fact] holds the tables of a package and of all its transitive imports.
//
// [Import] reads the tables. [Package.Link] decodes the functions that the
// package can reach, and resolves interface calls by comparing method hashes,
// because the imported functions have no SSA form. It resolves function values
// by a search of the sources of all packages, so a handler that is passed to an
// import is found wherever the import calls it. [Package.Export] then adds
// the package's own table. The encoding is deterministic, so that unchanged
// code does not invalidate the driver's cache.
//
// # Soundness
//
// Facts flow only from a package to its importers. An implementation or handler
// registration in any other package is invisible, and the call stays unresolved
// unless it is annotated. Effects inferred from names are not exported, since an
// importer may know the real callee.
package pkgfacts
