package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file reads the kinds and IDs of the jobs of a job queue.

// isJobID reports whether v is the ID that a queue has generated for a job, or its address.
func isJobID(v ssa.Value) bool {
	switch v := v.(type) {
	case *ssa.FieldAddr:
		symbol := fieldSymbol(v.X, v.Field)
		symbol.Type = ssax.TypeName(v.X.Type())
		return catalog.JobIDs.Has(symbol.String())
	case *ssa.Extract:
		return v.Index == 0 && isJobID(v.Tuple)
	case *ssa.Call:
		return catalog.JobIDs.Has(calleeSymbol(&v.Call).String())
	}
	return false
}

// jobKindOf returns the kind that the type of a delivered job implies, or "".
func jobKindOf(t types.Type) string {
	if job := ssax.NamedOf(t); job != nil && job.TypeArgs().Len() == 1 && catalog.TypedJobs.Has(ssax.ObjectSymbol(job.Obj()).String()) {
		return concreteName(typeutil.Dereference(job.TypeArgs().At(0)))
	}
	return ""
}

// A jobReader reads the operands of a call that enqueues jobs.
type jobReader struct {
	*funcIndex
	kinds []string
	// mayBeUnique reports whether an option prevents duplicates, or could not be read.
	mayBeUnique bool
	seen        map[defs.Value]bool
}

// enqueuedJob computes Details.Job.
func (ix *funcIndex) enqueuedJob(e *catalog.Entry, c *ssa.CallCommon) ir.Job {
	isScheduled := ssax.CalledFunc(c) != nil && catalog.TaskSchedulers.Has(ssax.CalledFunc(c).FullName())
	if !isScheduled && (e == nil || !e.AddsJob()) {
		return ir.Job{}
	}
	r := &jobReader{funcIndex: ix, seen: map[defs.Value]bool{}}
	switch _, args := ssax.ReceiverAndArgs(c); {
	case isScheduled:
		r.operand(defs.InAnyCall(args[1]))
	case argAt(c, e.Topic) != nil:
		r.name(defs.InAnyCall(argAt(c, e.Topic)))
	case argAt(c, e.Payload) != nil:
		for _, arg := range args[e.Payload:] {
			r.operand(defs.InAnyCall(arg))
		}
	}
	if kinds := slices.Compact(r.kinds); len(kinds) == 1 {
		return ir.Job{Kind: kinds[0], MayBeUnique: r.mayBeUnique}
	}
	return ir.Job{}
}

// name reads a kind that is a string.
func (r *jobReader) name(v defs.Value) {
	kind, _ := r.constant(v)
	r.kinds = append(r.kinds, kind)
}

// operand reads a job, an option, or a list of either.
func (r *jobReader) operand(v defs.Value) {
	if r.seen[v] {
		return
	}
	r.seen[v] = true
	if boxed, ok := v.SSA.(*ssa.MakeInterface); ok && !r.types.isLibraryType(boxed.X.Type()) {
		r.arguments(boxed.X.Type())
		return
	}
	contents := r.tracer.Contents(v)
	r.mayBeUnique = r.mayBeUnique || contents.Incomplete
	for _, def := range contents.Defs {
		r.definition(def)
	}
	for _, m := range contents.Members {
		switch path := strings.Split(m.Field, "."); {
		case slices.ContainsFunc(path, catalog.UniqueJobOptions.Has):
			r.mayBeUnique = true
		case m.Field == "", m.Field == catalog.JobArgsField, m.Field == catalog.JobOptionsField:
			r.operand(m.Value)
		}
	}
}

// arguments reads a kind that is the type of the job's arguments.
func (r *jobReader) arguments(t types.Type) {
	r.mayBeUnique = r.mayBeUnique || ssax.HasMember(t, catalog.JobOptionsField)
	r.kinds = append(r.kinds, concreteName(typeutil.Dereference(t)))
}

func (r *jobReader) definition(def defs.Value) {
	switch x := def.SSA.(type) {
	case *ssa.Alloc, *ssa.MakeSlice, *ssa.Const: // their members are read
	case *ssa.Call:
		if callee, args := calleeSymbol(&x.Call), x.Call.Args; catalog.JobConstructors.Has(callee.String()) {
			r.name(def.With(args[0]))
			r.operand(def.With(args[len(args)-1]))
		} else if catalog.UniqueJobOptions.Has(callee.Name) || !r.types.cat.HasPackage(callee.Package) {
			r.mayBeUnique = true
		}
	default:
		r.mayBeUnique = true
	}
}

// withJobID returns the lineage o of v, marked if v is the ID of a job.
func withJobID(v ssa.Value, o *ir.Lineage) *ir.Lineage {
	if isJobID(v) {
		if _, isFromContext := v.(*ssa.Extract); isFromContext { // nothing else in the context has a part in it
			o = new(ir.Lineage)
		}
		o = o.Clone()
		o.Sources |= ir.FromMessage | ir.FromJobID
	}
	return o
}
