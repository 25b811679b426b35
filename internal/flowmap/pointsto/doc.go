// Package pointsto determines how a program is wired: which objects, functions and
// strings reach each call, separately for every chain of calls from main.
//
// The delivery map needs this to tell two instances of one consumer type apart.
// Packages defs and callgraph merge them, which is cheaper and suffices for the rules.
//
// # Algorithm
//
// The analysis is inclusion-based, as Andersen's is, with a [Frame] for each call
// string and receiver, and an [Object] for each allocation in a frame. Calls and
// the addresses of stores are evaluated eagerly. All other constraints are
// generated when a [Set] is first read, so most data is never traced. A struct and a
// pointer to it are the same object; assigning a struct makes the destination
// inherit the fields of the source.
//
// The result of a library call is an opaque object that remembers the call. A
// function passed to a library is assumed to be called, with arguments chosen by
// type, as a dependency injection container would. Environment variables and
// decoded configuration are looked up in the repository's deployment files.
//
// # Soundness
//
// The analysis is neither sound nor complete. Memory is flow-insensitive, except
// that an unconditional setter replaces the string in a literal, and that a string
// which one function assigns repeatedly has its latest values there. Numbers, errors
// and contexts are not tracked. A call beyond [limit.ContextWork] is not entered
// and is marked as incomplete, so that clients can fall back on the call graph.
package pointsto
