package facts

import (
	"go/ast"
	"go/constant"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/producer"
)

// This file describes what a publisher sends, where to, and on which settings that depends.

// TopicsOf returns the constants that may choose the destination of the publish of s.
func TopicsOf(s *edit.Site) (topics []string) {
	calls := []*edit.Site{s}
	for _, fn := range PublisherCode(s) {
		calls = append(calls, OuterCalls(fn.File, fn.Node, Publishes)...)
	}
	for _, at := range calls {
		if p := publishAt(at); p != nil {
			for _, part := range slices.Concat(p.Node.Topics()...) {
				if !part.Unknown {
					topics = append(topics, part.Value)
				}
			}
		}
	}
	if len(topics) > 0 {
		return topics
	}
	for _, at := range calls { // a caller passes it down
		for _, arg := range at.Call.Args {
			if value := at.Info.Types[arg].Value; value != nil && value.Kind() == constant.String {
				topics = append(topics, constant.StringVal(value))
			}
		}
	}
	return topics
}

// StateOfPublisher returns the fields and globals through which the publisher of s reads its settings.
func StateOfPublisher(s *edit.Site) map[*types.Var]bool {
	state := map[*types.Var]bool{}
	for _, send := range LibraryPublishes(s) { // as for the Topic of a kafka.Writer
		method, _ := send.Method(send.Call)
		for _, field := range edit.FieldsOf(method.Signature().Recv().Type()) {
			state[field] = true
		}
	}
	for _, fn := range PublisherCode(s) {
		for x := range edit.All[ast.Expr](fn.Node) {
			if !isSetting(s, fn, x) {
				continue
			}
			for _, v := range fn.VarsIn(x) {
				state[v] = v.IsField() || v.Kind() == types.PackageVar
			}
			if !edit.Is[*ast.SelectorExpr](fn.Enclosing(x).Around[1]) { // it is passed on as a whole
				Memory{state, map[string]bool{}}.addContents(fn.Info.TypeOf(x))
			}
		}
	}
	return state
}

// isSetting reports whether x, in the function fn of the publisher of s, reads data that is not part of the message.
func isSetting(s *edit.Site, fn *edit.Func, x ast.Expr) bool {
	v, root := fn.VarOf(x), fn.Var(edit.Root(x))
	switch {
	case v == nil, v.Kind() == types.RecvVar, edit.IsError(v.Type()):
		return false
	case v.Kind() == types.PackageVar, root != nil && root.Kind() == types.PackageVar:
	case root == nil && edit.Root(x) != nil: // it starts with a package
	case root == nil, root.Kind() != types.RecvVar, isPartOfMessage(s, root.Type()):
		return false
	}
	// A flag that only makes it fail, such as closed, does not change what it sends.
	guards := func(test *ast.IfStmt) bool {
		ret := edit.FinalReturn(test.Body.List)
		return edit.Encloses(test.Cond, x) && ret != nil && ReturnsFailure(fn.File, ret)
	}
	return !isConnection(fn, x) && !(ssax.IsBool(fn.Info.TypeOf(x)) && edit.Contains(fn.Node, guards))
}

// isConnection reports whether x is something that a publisher replaces when it reconnects: a library's
// client, or whatever it publishes through.
func isConnection(fn *edit.Func, x ast.Expr) bool {
	t := edit.FirstType(fn.Info.TypeOf(x))
	name := edit.NameOf(ssax.ElementType(t))
	isClient := name != nil && name.Pkg() != nil && Of(fn.Package).Catalog().HasPackage(name.Pkg().Path()) && !fn.Module.Declares(name)
	return isClient && !ssax.IsMap(name.Type()) || edit.Contains(fn.Node, func(call *ast.CallExpr) bool {
		return edit.Encloses(call.Fun, x) && edit.Plain(call.Fun) && EffectsOf(fn.Package, call).Any(Publishes)
	})
}

// isPartOfMessage reports whether the arguments of s may hold a value of type t.
func isPartOfMessage(s *edit.Site, t types.Type) bool {
	message := newMemory()
	for _, arg := range s.Call.Args {
		message.addContents(s.Info.TypeOf(arg))
	}
	return slices.ContainsFunc(edit.FieldsOf(t), func(field *types.Var) bool { return message.Vars[field.Origin()] })
}

// PublisherCode returns the functions of the module that the call of s runs, without its
// arguments and without loggers.
func PublisherCode(s *edit.Site) (code []*edit.Func) {
	for _, callee := range Callees(s.Package, s.Call) {
		code = append(code, Below(callee.File, callee.Node)...)
	}
	return slices.DeleteFunc(code, func(fn *edit.Func) bool {
		return heuristic.OutputCall.Matches(fn.Types.Name()) && EffectsOf(fn.Package, fn.Node) == 0
	})
}

// LibraryPublishes returns the calls of a client's methods with which s or its publisher sends.
func LibraryPublishes(s *edit.Site) (list []*edit.Site) {
	for _, fn := range Below(s.File, s.Call) {
		for call := range edit.All[*ast.CallExpr](fn.Node) {
			if method, _ := fn.Method(call); method != nil && !s.Module.Declares(method) && EffectsOf(fn.Package, call).Any(Publishes) {
				list = append(list, fn.Enclosing(call))
			}
		}
	}
	return list
}

func publishAt(s *edit.Site) *producer.Publish {
	q := Of(s.Package)
	if calls := q.instancesOf(s); len(calls) > 0 {
		return producer.Find(q.prog.Program).At(calls[0].Node)
	}
	return nil
}

// Encodes reports whether a function of a library only turns its operands into bytes or text.
func Encodes(fn *types.Func) bool {
	isFormatter := fn.Pkg() != nil && (fn.Pkg().Path() == "fmt" || fn.Pkg().Name() == "errors")
	return isFormatter || strings.HasPrefix(fn.Name(), "Marshal") || strings.HasPrefix(fn.Name(), "Encode")
}

// CheckAlwaysSends fails if the call of s may report success for a message that it has not sent.
func CheckAlwaysSends(s *edit.Site) error {
	q := Of(s.Package)
	for _, c := range q.instancesOf(s) {
		if err := producer.Find(q.prog.Program).CheckAlwaysSends(c); err != nil {
			return err
		}
	}
	return nil
}

// IsNeverStored reports whether the client call of s sends only to those who listen at the time, as in core NATS.
func IsNeverStored(s *edit.Site) bool {
	p := publishAt(s)
	return p != nil && p.Confirmation() == producer.Unsupported
}

// Unconfirmed says how the client call of s can return nil for a message that is lost, or returns "".
func Unconfirmed(s *edit.Site) string {
	p := publishAt(s)
	if p == nil {
		return ""
	}
	switch c := p.Confirmation(); {
	case c != producer.Confirmed && c != producer.Unresolved, c == producer.Unresolved && p.IsAnsweredLater():
		return c.String()
	case p.Spec != nil && len(p.Spec.Enable) > 0: // as an AMQP channel
		return "its confirmation is not part of the call"
	}
	return ""
}
