package libraries

import (
	"go/types"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file infers catalog entries from the API of a store client.

// inferEntries returns the entries of the functions and handle types of a store client.
func inferEntries(pkg *types.Package, relational bool) (entries []catalog.Entry, handles []catalog.TypeEntry) {
	apis, classes := apisOf(pkg), map[string]catalog.Class{}
	for _, a := range apis {
		if class := a.class(); class != "" {
			classes[pkg.Path()+"."+a.name] = class
			handles = append(handles, catalog.TypeEntry{Package: pkg.Path(), Name: a.name, Class: class, Library: pkg.Path(), Source: catalog.InferredSource})
		}
	}
	functions := api{}
	for _, name := range pkg.Scope().Names() {
		if fn, ok := pkg.Scope().Lookup(name).(*types.Func); ok && fn.Exported() {
			functions.methods = append(functions.methods, fn)
		}
	}
	for _, a := range append(apis, functions) {
		for _, fn := range a.methods {
			m := method{Entry: catalog.NewEntry(catalog.Symbol{Package: pkg.Path(), Type: a.name, Name: fn.Name()}), owner: a, sig: fn.Signature(), classes: classes}
			m.Library, m.Source, m.Inferred, m.Documents = pkg.Path(), catalog.InferredSource, true, !relational
			if m.infer(); m.Kind != "" {
				entries = append(entries, m.Entry)
			}
		}
	}
	return entries, handles
}

// class returns the class of a type through which a program writes, or "".
func (a api) class() catalog.Class {
	mayWrite := func(m *types.Func) bool {
		name := m.Name()
		return ssax.CanFail(m.Signature()) && (writeOp(name) != "" || heuristic.ExecuteVerb.Matches(name) || heuristic.BeginMethod.Matches(name))
	}
	switch {
	case a.hasMethod("Commit") && heuristic.TransactionType.Matches(a.name):
		return catalog.Tx
	case a.has(mayWrite):
		return catalog.Either
	}
	return ""
}

// writeOp returns the operation on data that the name of a method suggests, or "".
func writeOp(name string) catalog.Op {
	if heuristic.SchemaMethod.Matches(name) {
		return ""
	}
	return classify.OpByName(name)
}

// A method is a method or function whose entry is being inferred.
type method struct {
	catalog.Entry
	owner api
	sig   *types.Signature
	// classes holds the handle types of the package by qualified name.
	classes map[string]catalog.Class
}

func (m *method) classOf(t types.Type) catalog.Class { return m.classes[ssax.QualifiedName(t)] }

// infer fills in the entry, or leaves its kind empty.
func (m *method) infer() {
	m.Handle.Arg = catalog.ReceiverArg
	if m.owner.name == "" {
		m.Handle.Arg = ssax.Param(m.sig, func(t types.Type) bool { return m.classOf(t) != "" })
	}
	if i := m.handleParam(); i >= 0 {
		m.Handle.Arg = i
	}
	returnsHandle := m.sig.Results().Len() > 0 && m.classOf(m.sig.Results().At(0).Type()) != ""
	switch {
	case m.inferTransaction():
	case returnsHandle && !ssax.CanFail(m.sig):
		m.inferLink()
	case ssax.CanFail(m.sig) && m.Handle.Arg != catalog.NoArg:
		m.inferAccess()
	}
}

// handleParam returns the parameter that supplies the transaction in place of the receiver, or [catalog.NoArg].
func (m *method) handleParam() int {
	if !catalog.ContextTransactions.Has(m.Symbol.Package) || m.classes[m.Symbol.Package+"."+m.owner.name] != catalog.Either {
		return catalog.NoArg
	}
	return ssax.Param(m.sig, func(t types.Type) bool { return ssax.IsContext(t) || m.classOf(t) == catalog.Tx })
}

// inferTransaction reports whether m begins, ends or runs a transaction.
func (m *method) inferTransaction() bool {
	name, callback := m.Symbol.Name, ssax.Param(m.sig, ssax.IsFunc)
	switch {
	case m.owner.name == "" || !ssax.CanFail(m.sig):
	case name == "Commit":
		m.Kind = catalog.Commit
	case name == "Rollback":
		m.Kind = catalog.Rollback
	case callback >= 0 && (heuristic.TxHelperFunc.Matches(name) || heuristic.TransactionType.Matches(name)):
		run := m.sig.Params().At(callback).Type().Underlying().(*types.Signature)
		m.Kind, m.Func = catalog.RunInTx, callback
		m.TxParam, m.CtxParam = ssax.Param(run, func(t types.Type) bool { return m.classOf(t) != "" }), ssax.Param(run, ssax.IsContext)
	case heuristic.BeginMethod.Matches(name) && m.sig.Results().Len() == 1: // the session becomes the transaction
		m.Kind, m.Result = catalog.Begin, catalog.NoArg
	case heuristic.BeginMethod.Matches(name) && m.classOf(m.sig.Results().At(0).Type()) != "":
		m.Kind = catalog.Begin
	}
	return m.Kind != ""
}

// inferLink describes a step of a query builder, such as Where or the Insert in
// Table("t").Insert(row).Run(session).
func (m *method) inferLink() {
	m.Kind = catalog.Bind
	name, first := m.Symbol.Name, ssax.Param(m.sig, func(t types.Type) bool { return ssax.IsString(t) || isAny(t) })
	switch op := writeOp(name); {
	case heuristic.ConditionMethod.Matches(name) && first >= 0:
		m.Clause, m.Text = "where", first
	case name == "Set" && first >= 0:
		m.Clause, m.Text = "set", first
	case statementParam(m.sig) >= 0 && heuristic.RawMethod.Matches(name):
		m.SQL = statementParam(m.sig)
	case heuristic.ModelMethod.Matches(name):
		m.Entity = first
	case op != "" && !heuristic.ExpressionMethod.Matches(name):
		m.Op, m.Entity = op, first
	}
}

// inferAccess describes a method that reads or writes.
func (m *method) inferAccess() {
	name, op := m.Symbol.Name, writeOp(m.Symbol.Name)
	switch {
	case statementParam(m.sig) >= 0 && (op != "" || heuristic.ExecuteVerb.Matches(name) || heuristic.ReadVerb.Matches(name)):
		m.Kind, m.SQL = catalog.SQL, statementParam(m.sig)
	case op == catalog.Increment:
		m.Kind, m.Op, m.Key = catalog.Write, op, ssax.Param(m.sig, ssax.IsString)
	case op != "":
		m.Kind, m.Op, m.Entity = catalog.Write, op, m.recordParam()
		if op != catalog.Delete && heuristic.SearchLibrary.Matches(m.Symbol.Package) {
			m.Op = catalog.Index
		}
	case heuristic.ReadVerb.Matches(name):
		m.Kind = catalog.Read
	case heuristic.ExecuteVerb.Matches(name) && m.owner.has(buildsQuery):
		m.Kind = catalog.Write // lowering takes the operation from the chain
	}
}

// buildsQuery reports whether m adds a write, data or a condition to a query without running it.
func buildsQuery(m *types.Func) bool {
	name := m.Name()
	return !ssax.CanFail(m.Signature()) && (writeOp(name) != "" || heuristic.ModelMethod.Matches(name) || heuristic.ConditionMethod.Matches(name))
}

// recordParam returns the index of the parameter that holds the written data, or [catalog.NoArg].
func (m *method) recordParam() int {
	if i := ssax.Param(m.sig, isAny); i >= 0 {
		if next := i + 1; next < m.sig.Params().Len() && types.IsInterface(m.sig.Params().At(next).Type()) && heuristic.ChangeWord.Matches(m.sig.Params().At(next).Name()) {
			return next // Update(selector, update any)
		}
		return i
	}
	return ssax.Param(m.sig, func(t types.Type) bool {
		if columns, ok := t.Underlying().(*types.Map); ok { // Update(orm.Params{"status": s})
			return ssax.IsString(columns.Key()) && isAny(columns.Elem())
		}
		_, isStruct := ssax.ElementType(t).Underlying().(*types.Struct)
		return isStruct && m.classOf(t) == ""
	})
}
