package facts

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"time"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/producer"
)

// This file decides whether a relay can make a publish in the place of its caller: later, one
// message at a time, and perhaps twice.

// MayReplay returns the reason why a relay cannot make the call of s, or nil. isAdapted reports
// whether that is the call of a client which the relay itself makes wait for the broker.
func MayReplay(s *edit.Site, isAdapted bool) error {
	name := s.CalleeName(s.Call)
	switch {
	case !edit.EndsInError(s.ResultsOf(s.Call)):
		return errors.New(name + " returns no error, so a relay would not learn of a failure")
	case UsesDatabase(s.File, s.Call, ReadsStore|WritesStore|Transacts), EffectsOf(s.Package, s.Call).Any(CallsOut | Settles):
		return errors.New(name + " does more than publish, which a relay would do later")
	case s.Module.Imports("github.com/aws/aws-lambda-go/lambda"):
		return errors.New("the module has a Lambda function, whose relay would be frozen between invocations")
	case slices.ContainsFunc(libraryPublishes(s), mayLoseRoute):
		return errors.New("the module removes AMQP bindings or exchanges, so a message that is sent later may reach no queue")
	case isAdapted:
		return nil
	}
	code, shared := publisherCode(s), map[*types.Var]bool{}
	for i, arg := range s.Call.Args {
		_, hasElements := s.Info.TypeOf(arg).Underlying().(interface{ Elem() types.Type })
		isSeenLater := func(v *types.Var) bool { return v.Kind() != types.LocalVar || s.UsedBehind(s.Body(), v, s.Call.End()) }
		if hasElements && !edit.Is[*ast.CallExpr](arg) && s.UsesVar(arg, isSeenLater) {
			for _, fn := range Callees(s.Package, s.Call) {
				if params := fn.Enclosing(fn.Node).Signature().Params(); i < params.Len() {
					shared[params.At(i)] = true
				}
			}
		}
		if pointer, ok := s.Info.TypeOf(arg).(*types.Pointer); ok {
			for _, field := range edit.FieldsOf(pointer) {
				shared[field] = true
			}
		}
	}
	if slices.ContainsFunc(Callees(s.Package, s.Call), func(fn *edit.Func) bool { return SetsAny(fn.File, fn.Node, shared) }) {
		return errors.New(name + " modifies its argument, which its caller would no longer see")
	}
	obstacle := clientObstacle(s, code)
	isParam := func(v *types.Var) bool { return v.Kind() == types.ParamVar }
	for _, fn := range code {
		if edit.Contains(fn.Node, func(send *ast.SendStmt) bool { return fn.UsesVar(send.Value, isParam) }) {
			obstacle = cmp.Or(obstacle, "also sends on a channel, which a relay would do later and at each attempt")
		}
		if edit.Contains(fn.Node, func(n ast.Node) bool { return receivesData(fn, n) }) {
			obstacle = cmp.Or(obstacle, "takes data from a channel, which a relay would not find at another attempt or after a restart")
		}
		for call := range edit.All[*ast.CallExpr](fn.Node) {
			at := fn.Enclosing(call)
			obstacle = cmp.Or(obstacle, callObstacle(at), clientObstacle(at, code), fanOutObstacle(at, s))
		}
	}
	if obstacle != "" {
		return errors.New(name + " " + obstacle)
	}
	return AcceptsAnyMessage(s)
}

// AcceptsAnyMessage fails if the publisher of s validates what it is given.
func AcceptsAnyMessage(s *edit.Site) error {
	if slices.ContainsFunc(publisherCode(s), rejectsMessages) {
		return errors.New(s.CalleeName(s.Call) + " can reject a message, which its caller would no longer learn")
	}
	return nil
}

// publisherCode returns the functions of the module that the call of s runs, without its
// arguments and without loggers.
func publisherCode(s *edit.Site) (code []*edit.Func) {
	for _, callee := range Callees(s.Package, s.Call) {
		code = append(code, Below(callee.File, callee.Node)...)
	}
	return slices.DeleteFunc(code, func(fn *edit.Func) bool {
		return heuristic.OutputCall.Matches(fn.Types.Name()) && EffectsOf(fn.Package, fn.Node) == 0
	})
}

// libraryPublishes returns the calls of a client's methods with which s or its publisher sends.
func libraryPublishes(s *edit.Site) (list []*edit.Site) {
	for _, fn := range Below(s.File, s.Call) {
		for call := range edit.All[*ast.CallExpr](fn.Node) {
			if method, _ := fn.Method(call); method != nil && !s.Module.Declares(method) && EffectsOf(fn.Package, call).Any(Publishes) {
				list = append(list, fn.Enclosing(call))
			}
		}
	}
	return list
}

// mayLoseRoute reports whether s publishes on an AMQP channel, and the module removes ways to a queue.
func mayLoseRoute(s *edit.Site) bool {
	return slices.ContainsFunc([]string{"QueueUnbind", "ExchangeUnbind", "ExchangeDelete"}, func(name string) bool {
		method, _, _ := types.LookupFieldOrMethod(s.Info.TypeOf(edit.ReceiverOf(s.Call)), true, nil, name)
		return method != nil && Uses(s.Module, method) > 0
	})
}

// receivesData reports whether n, in the function fn of a publisher, takes from a channel what it may then send.
func receivesData(fn *edit.Func, n ast.Node) bool {
	var isData bool
	switch n := n.(type) {
	case *ast.RangeStmt:
		_, isChannel := fn.Info.TypeOf(n.X).Underlying().(*types.Chan)
		isData = isChannel && n.Key != nil
	case *ast.UnaryExpr:
		if n.Op == token.ARROW && !edit.Is[*ast.ExprStmt](fn.Enclosing(n).Around[1]) {
			t := edit.FirstType(fn.Info.TypeOf(n))
			isMessage := ssax.HasMember(t, "Headers") || ssax.HasMember(t, "Data") // a client has types for those too
			isData = isMessage || !edit.IsError(t) && !isConnection(fn, n)
		}
	}
	// After the send, it is the broker's answer.
	return isData && !slices.ContainsFunc(OuterCalls(fn.File, fn.Node, Publishes), func(send *edit.Site) bool { return send.Call.End() < n.Pos() })
}

// callObstacle says why a call within a publisher would act differently in a relay, or returns "".
func callObstacle(s *edit.Site) string {
	fn, _ := typeutil.Callee(s.Info, s.Call).(*types.Func)
	switch {
	case edit.Is[*ast.GoStmt](s.Around[1]) && EffectsOf(s.Package, s.Call).Any(Publishes):
		return "publishes in a goroutine, so a relay would not learn of a failure"
	case s.Is(s.Call, "context", "Context", "Value"):
		return "reads a value of its context, which a relay would not have"
	case mayReadContext(s, fn):
		return "may read a value of its context in " + s.CalleeName(s.Call) + ", which a relay would not have"
	case fn != nil && fn.FullName() == "os.Getenv" && Uses(s.Module, s.Lookup("os", "Setenv")) > 0:
		return "reads the environment, which the program changes"
	case actsBesides(s, fn):
		return "also calls " + s.CalleeName(s.Call) + ", which a relay would do later and at each attempt"
	case ssax.IsNondeterministic(fn) && !measuresTime(s, fn):
		return "calls " + s.CalleeName(s.Call) + ", so consumers could not recognize a message that a relay sends twice"
	}
	return ""
}

// actsBesides reports whether the call of fn at s, in a publisher, may run a listener or use the system.
func actsBesides(s *edit.Site, fn *types.Func) bool {
	stmt := &ast.ExprStmt{X: s.Call}
	switch {
	case len(s.Call.Args) == 0 && (fn != nil || s.ResultsOf(s.Call).Len() == 0): // it is given no data, as with cancel()
		return false
	case s.Tells(stmt), isQuietCall(s.File, s.Call): // repeating it does no harm
		return false
	case EffectsOf(s.Package, s.Call).Any(Publishes): // it is the send itself
		return false
	case fn == nil, s.Module.Declares(fn): // a func value or an interface
		isAfterSend := EffectsOf(s.Package, edit.Span{From: s.Body().Pos(), To: s.Call.Pos()}).Any(Publishes)
		isForEffect := s.ResultsOf(s.Call).Len() == 0 || isAfterSend && edit.IsError(s.Info.TypeOf(s.Call))
		return typeutil.StaticCallee(s.Info, s.Call) == nil && isForEffect && !heuristic.OutputCall.Matches(s.CalleeName(s.Call))
	}
	return !strings.Contains(fn.Pkg().Path(), ".") && edit.EndsInError(s.ResultsOf(s.Call))
}

// fanOutObstacle is like callObstacle for a call that sends one of several messages for the same publish.
func fanOutObstacle(s, publish *edit.Site) string {
	q := Of(s.Package)
	publishes := func(c ir.Call) bool { return q.reachable([]ir.Call{c}).Any(Publishes) }
	for _, first := range q.instancesOf(s) {
		if !publishes(first) {
			continue
		}
		after := q.prog.Outcomes.After([]ir.Call{first}, outcome.Succeeds)
		follows := func(c ir.Call) bool { return c != first && publishes(c) && after.Runs([]ir.Call{c}) != outcome.Never }
		if after.Repeats() && !rangesOverOneArgument(s, publish) || slices.ContainsFunc(first.Func.CallSites(), follows) {
			return "sends several messages, and a relay would repeat the first for as long as a later one fails"
		}
		if cfg.OnErrorPath([]ir.Call{first}) && first.Func.ErrResult >= 0 && after.Succeeds() == outcome.Never {
			return "sends another message when it fails, which a relay would do at each attempt"
		}
	}
	return ""
}

// rangesOverOneArgument reports whether s is in a loop over a variadic parameter for which publish passes one argument.
func rangesOverOneArgument(s, publish *edit.Site) bool {
	sig := s.Signature()
	loop, _ := s.Innermost().(*ast.RangeStmt)
	isOverArguments := loop != nil && sig.Variadic() && s.Var(loop.X) == sig.Params().At(sig.Params().Len()-1)
	isCallee := slices.ContainsFunc(Callees(publish.Package, publish.Call), func(fn *edit.Func) bool { return fn.Node == s.Function() })
	return isOverArguments && isCallee && len(publish.Call.Args) == sig.Params().Len()
}

// mayReadContext reports whether the call of fn at s makes data of a context, in code that is not read:
//
//	tenant := platform.Tenant(ctx)
func mayReadContext(s *edit.Site, fn *types.Func) bool {
	switch results := s.ResultsOf(s.Call); {
	case fn == nil, s.Module.Declares(fn), ssax.Param(fn.Signature(), edit.IsContext) == catalog.NoArg:
	case results.Len() == 0, edit.IsError(results.At(0).Type()), edit.IsContext(results.At(0).Type()):
	case EffectsOf(s.Package, s.Call) != 0, Of(s.Package).Catalog().HasPackage(fn.Pkg().Path()): // a client
	default:
		return !heuristic.OutputCall.Matches(fn.FullName())
	}
	return false
}

// measuresTime reports whether the call of fn at s reads the clock only for time.Since.
func measuresTime(s *edit.Site, fn *types.Func) bool {
	assign, ok := s.Around[1].(*ast.AssignStmt)
	if !ok || len(assign.Lhs) > 1 || assign.Tok != token.DEFINE || fn.FullName() != "time.Now" {
		return fn.FullName() == "time.Since"
	}
	for id, v := range s.VarsIn(s.Body()) {
		if edit.Declares(assign, v) {
			if call, ok := s.Enclosing(id).Around[1].(*ast.CallExpr); !ok || s.CalleeName(call) != "time.Since" {
				return false
			}
		}
	}
	return true
}

// clientObstacle says why a relay cannot rely on the call of s, if that is a library's publish.
// code is the publisher that it belongs to.
func clientObstacle(s *edit.Site, code []*edit.Func) string {
	const asynq, kafkaGo = "github.com/hibiken/asynq", "github.com/segmentio/kafka-go"
	p := publishAt(s)
	if p == nil {
		return ""
	}
	isUsed := func(option string) bool {
		return s.Lookup(asynq, option) != nil && Uses(s.Module, s.Lookup(asynq, option)) > 0
	}
	opensChannel := func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(call *ast.CallExpr) bool {
			method, _ := fn.Method(call)
			return method != nil && strings.HasSuffix(method.FullName(), ".Connection).Channel")
		})
	}
	switch c := p.Confirmation(); {
	case c != producer.Confirmed && c != producer.Unresolved, c == producer.Unresolved && p.IsAnsweredLater():
		return fmt.Sprintf("can return nil for a message that is lost (%s), and a relay would mark it as sent", c)
	case p.Spec != nil && len(p.Spec.Enable) > 0 && !slices.ContainsFunc(code, opensChannel):
		return "shares an AMQP channel, which one bad message would close again at each retry"
	case s.Is(s.Call, asynq, "Client", "Enqueue", "EnqueueContext") && (isUsed("TaskID") || isUsed("Unique")):
		// The option may be part of a task that is built anywhere.
		return "relies on asynq to reject a duplicate task, which a relay would learn only after the commit"
	case p.Spec != nil && slices.Contains(p.Spec.Publishes, "Writer.WriteMessages") && waitsForBatch(s.Module, s.Lookup(kafkaGo, "Writer")):
		return "waits up to a second for its kafka.Writer to fill a batch, which a relay would do for each message unless BatchSize is 1"
	}
	return ""
}

func publishAt(s *edit.Site) *producer.Publish {
	q := Of(s.Package)
	if calls := q.instancesOf(s); len(calls) > 0 {
		return producer.Find(q.prog.Program).At(calls[0].Node)
	}
	return nil
}

// waitsForBatch reports whether a writer of kafka-go may delay a single message by more than 10 ms.
func waitsForBatch(m *edit.Module, writer types.Object) bool {
	limits := map[string]int64{"BatchSize": 1, "BatchTimeout": int64(10 * time.Millisecond)}
	found := false
	for _, p := range m.Packages {
		isPrompt := func(option *ast.KeyValueExpr) bool {
			field, value := p.Var(option.Key), p.Info.Types[option.Value].Value
			if field == nil || value == nil {
				return false
			}
			n, _ := constant.Int64Val(constant.ToInt(value))
			return 0 < n && n <= limits[field.Name()]
		}
		if writer == nil || !slices.Contains(p.Types.Imports(), writer.Pkg()) {
			continue
		}
		for x, tv := range p.Info.Types {
			if edit.Is[*ast.CompositeLit](x) && strings.TrimSuffix(edit.TypeName(tv.Type), "Config") == edit.TypeName(writer.Type()) {
				if found = true; !edit.Contains(x, isPrompt) {
					return true
				}
			}
		}
	}
	return !found
}

// rejectsMessages reports whether fn may fail because of what it is given,
// other than by encoding it. Its callees are examined separately.
func rejectsMessages(fn *edit.Func) bool {
	// Any variable may hold a part of the message, except the receiver of the publish.
	publishes := OuterCalls(fn.File, fn.Node, Publishes)
	usesMessage := func(x ast.Node) bool {
		return x != nil && fn.UsesVar(x, func(v *types.Var) bool {
			isPublisher := v.Kind() == types.RecvVar && len(publishes) > 0
			return edit.Declares(fn.Node, v) && !isPublisher && !edit.IsError(v.Type()) && !edit.IsContext(v.Type())
		})
	}
	return edit.Contains(fn.Node, func(n ast.Node) bool {
		if edit.Is[*ast.SwitchStmt](n) || edit.Is[*ast.TypeSwitchStmt](n) { // a case may fail where the others publish
			return usesMessage(n) && returnsOwnError(fn, n) && (len(publishes) == 0 || n.Pos() < publishes[0].Call.Pos())
		}
		if len(publishes) > 0 && n.Pos() >= publishes[len(publishes)-1].Call.Pos() {
			test, ok := n.(*ast.IfStmt) // a later variable holds the broker's answer
			isGiven := func(v *types.Var) bool { return v.Kind() == types.ParamVar && !edit.IsContext(v.Type()) }
			return ok && fn.UsesVar(test.Cond, isGiven) && returnsOwnError(fn, test.Body)
		}
		switch n := n.(type) {
		case *ast.IfStmt:
			return usesMessage(n.Cond) && returnsOwnError(fn, fn.Node)
		case *ast.CallExpr: // a library may validate
			callee := typeutil.StaticCallee(fn.Info, n)
			isRead := callee != nil && (fn.Module.Declares(callee) || Encodes(callee))
			mayFail := edit.EndsInError(fn.ResultsOf(n)) && EffectsOf(fn.Package, n) == 0
			return mayFail && !isRead && slices.ContainsFunc(n.Args, func(x ast.Expr) bool { return usesMessage(x) })
		}
		return false
	})
}

// returnsOwnError reports whether root, a part of fn, makes an error rather than passing one on.
func returnsOwnError(fn *edit.Func, root ast.Node) bool {
	isCause := func(v *types.Var) bool { return edit.IsError(v.Type()) && edit.Declares(fn.Node, v) }
	failure := types.Universe.Lookup("error").Type()
	return edit.Contains(root, func(x ast.Expr) bool {
		tv := fn.Info.Types[x]
		isError := tv.IsValue() && !tv.IsNil() && types.AssignableTo(tv.Type, failure)
		return isError && !fn.UsesVar(x, isCause) && EffectsOf(fn.Package, x) == 0
	})
}

// Encodes reports whether a function of a library only turns its operands into bytes or text.
func Encodes(fn *types.Func) bool {
	isFormatter := fn.Pkg() != nil && (fn.Pkg().Path() == "fmt" || fn.Pkg().Name() == "errors")
	return isFormatter || strings.HasPrefix(fn.Name(), "Marshal") || strings.HasPrefix(fn.Name(), "Encode")
}
