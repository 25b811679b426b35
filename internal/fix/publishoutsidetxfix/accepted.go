package publishoutsidetxfix

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A fix that replaces a publish by a row leaves the call to a relay, which makes it later, perhaps
// twice, and without the caller. It accepts these forms, and declines all others.
//
// The publish is a statement whose only used result is its error (form.go). It calls a client, a
// publisher whose code is not in sight, or a plain publisher. That builds one message from its
// arguments and its settings, and sends it:
//
//	func (p *Publisher) Placed(ctx context.Context, e Placed) error {
//		body, err := json.Marshal(e)
//		if err != nil {
//			return fmt.Errorf("encode: %w", err)
//		}
//		_, err = p.js.Publish(ctx, p.subject, body, jetstream.WithMsgID(e.ID))
//		return err
//	}
//
// A plain publisher, and each function that it calls, may
//
//   - compute, with the standard library, an encoder, and the constructors of its client;
//   - change the variables and values that it has made itself;
//   - log, count, lock a mutex and set a timeout;
//   - fail early, unless that depends on the message, as the error of a parser does;
//   - send once, outside any loop, with options that set no condition (clients.go).
//
// The messages stay the same, because nothing else goes into one: not the clock, a random number, or a
// value or the deadline of the context. The arguments are stored exactly (stored.go), only the program's
// set-up changes the settings (checkSetters), and no other message of the client overtakes them (order.go).
// The rows and errors stay the same, because such a call has no other effect, and fails only if the broker
// or the encoder does. No caller may have a fallback for that failure or take it for a success
// (checkCallersOnFailure), none may answer it in an unclear way (errorBranch), and nothing may wait for an
// answer before the commit (awaitsNoAnswer).

// checkPublisher fails unless the publish job has an accepted form.
func checkPublisher(job *edit.Site) error {
	_, err := sendsOf(job)
	return err
}

// checkRepeatable is like checkPublisher for a generated relay, which must also learn of each failure.
// It returns the sends that [checkConfirmed] must accept for that.
func checkRepeatable(job *edit.Site) ([]*edit.Site, error) {
	name := job.CalleeName(job.Call)
	switch {
	case !edit.EndsInError(job.ResultsOf(job.Call)):
		return nil, errors.New(name + " returns no error, so a relay would not learn of a failure")
	case job.Module.Imports("github.com/aws/aws-lambda-go/lambda"):
		return nil, errors.New("the module has a Lambda function, whose relay would be frozen between invocations")
	case slices.ContainsFunc(facts.LibraryPublishes(job), mayLoseRoute):
		return nil, errors.New("the module removes AMQP bindings or exchanges, so a message that is sent later may reach no queue")
	}
	sends, err := sendsOf(job)
	if err != nil || clientOf(job) != otherClient {
		return nil, err
	}
	return sends, nil
}

// checkConfirmed fails unless the publish job fails whenever its message has not reached the broker.
func checkConfirmed(job *edit.Site, sends []*edit.Site) error {
	name := job.CalleeName(commandOf(job).Call)
	for _, s := range sends {
		if err := checkSend(commandOf(s), name); err != nil {
			return err
		}
	}
	return facts.CheckAlwaysSends(commandOf(job))
}

// callsOtherModule reports whether s may run code that the analysis has read, but the fix cannot.
func callsOtherModule(s *edit.Site) bool {
	return slices.ContainsFunc(facts.Describe(s.Package, s.Call).Callees, func(pos token.Position) bool {
		return pos.IsValid() && s.Module.PackageOf(pos.Filename) == nil
	})
}

// sendsOf returns job and the calls through which it sends, or an error if it has no accepted form.
func sendsOf(job *edit.Site) ([]*edit.Site, error) {
	r := &publisherReader{publish: job, sends: []*edit.Site{job}, seen: map[ast.Node]bool{}}
	err := cmp.Or(checkOptions(job.File, job.Call), checkFields(job.File, job.Body()), r.readCallees(job, true))
	return r.sends, err
}

// A publisherReader matches the functions that a publish runs with the form of a plain publisher.
type publisherReader struct {
	publish *edit.Site
	sends   []*edit.Site
	seen    map[ast.Node]bool
}

// calleesOf returns the functions of the module that the call of s may run.
func calleesOf(s *edit.Site) []*edit.Func {
	if fn := facts.StaticCallee(s.Package, s.Call); fn != nil {
		return []*edit.Func{fn}
	}
	return facts.Callees(s.Package, s.Call)
}

// readCallees reads the functions that s may run. maySend is false for those that only help to build the message.
func (r *publisherReader) readCallees(s *edit.Site, maySend bool) error {
	for _, fn := range calleesOf(s) {
		if r.seen[fn.Node] {
			continue
		}
		r.seen[fn.Node] = true
		b := &plainBody{publisherReader: r, Func: fn, isPublisher: maySend, maySend: maySend}
		if body := fn.Enclosing(fn.Node).Body(); body != nil {
			ast.Inspect(body, b.visit)
		}
		if err := cmp.Or(checkOptions(fn.File, fn.Node), checkFields(fn.File, fn.Node), b.err); err != nil {
			return err
		}
	}
	return nil
}

// A plainBody is the state of reading one function.
type plainBody struct {
	*publisherReader
	*edit.Func
	// isPublisher is set if the function is on the way to the client, and maySend until it has sent.
	isPublisher, maySend bool
	err                  error
}

func (b *plainBody) visit(n ast.Node) bool {
	if b.err != nil || n == nil {
		return false
	}
	var isPlain bool
	switch n := n.(type) {
	case *ast.BlockStmt, *ast.CaseClause, *ast.DeclStmt, *ast.ReturnStmt:
		isPlain = true
	case *ast.ExprStmt:
		if b.Tells(n) {
			return false
		}
		isPlain = true // its call decides
	case *ast.DeferStmt: // cancel() or mu.Unlock()
		if edit.IsCleanup(&ast.ExprStmt{X: n.Call}) {
			return false
		}
	case *ast.AssignStmt, *ast.IncDecStmt:
		isPlain = b.setsOwn(n)
	case *ast.BranchStmt:
		isPlain = n.Tok != token.GOTO
	case *ast.IfStmt:
		isPlain = !b.usesMessage(n.Cond) || b.onlyBuilds(n.Body) && (n.Else == nil || b.onlyBuilds(n.Else))
	case *ast.RangeStmt:
		_, isChannel := b.Info.TypeOf(n.X).Underlying().(*types.Chan)
		isPlain = !isChannel && b.setsOwn(n) && b.onlyBuilds(n)
	case *ast.ForStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt:
		isPlain = b.onlyBuilds(n)
	case *ast.CallExpr:
		isPlain = b.isPlainCall(b.Enclosing(n))
	case *ast.UnaryExpr:
		isPlain = n.Op != token.ARROW
	case *ast.FuncLit, ast.Stmt:
	default:
		isPlain = true
	}
	if !isPlain && b.err == nil {
		b.err = b.decline(n)
	}
	return isPlain
}

func (b *plainBody) decline(n ast.Node) error {
	what := "the statement"
	if call, ok := n.(*ast.CallExpr); ok {
		what = "the call of " + b.CalleeName(call)
	}
	return fmt.Errorf("%s may do more than build one message and send it, so the fix does not leave it to a relay: see %s at %s",
		b.publish.CalleeName(b.publish.Call), what, edit.Place(b.Fset.Position(n.Pos())))
}

// onlyBuilds reports whether the code in root neither sends nor decides whether the function fails.
func (b *plainBody) onlyBuilds(root ast.Node) bool {
	mayFail := b.isPublisher || edit.EndsInError(b.Enclosing(b.Node).Results())
	return !facts.EffectsOf(b.Package, root).Any(facts.Publishes) && !(mayFail && edit.Contains(root, func(*ast.ReturnStmt) bool { return true }))
}

// usesMessage reports whether x may depend on the message, or on an answer of the broker other than its error.
func (b *plainBody) usesMessage(x ast.Expr) bool {
	return b.UsesVar(x, func(v *types.Var) bool {
		isSettings := v.Kind() == types.RecvVar && b.isPublisher
		return edit.Declares(b.Node, v) && !isSettings && !edit.IsError(v.Type()) && !edit.IsContext(v.Type())
	})
}

// setsOwn reports whether the statement n assigns only to the function's own variables and values.
func (b *plainBody) setsOwn(n ast.Node) bool {
	return !slices.ContainsFunc(edit.Targets(n), func(x ast.Expr) bool {
		if id, ok := x.(*ast.Ident); ok {
			return id.Name != "_" && b.Info.Uses[id] != nil && !edit.Declares(b.Node, b.Info.Uses[id])
		}
		return !b.isOwn(x)
	})
}

// isOwn reports whether x is part of a value that the function has made, so that nobody else sees it change.
func (b *plainBody) isOwn(x ast.Expr) bool {
	switch x := ast.Unparen(x).(type) {
	case *ast.SelectorExpr:
		_, isCopy := b.Info.TypeOf(x.X).Underlying().(*types.Struct)
		isOfCopy := isCopy && b.Var(x.X) != nil && edit.Declares(b.Node, b.Var(x.X)) && isPlainValue(b.Info.TypeOf(x))
		return isOfCopy || b.isOwn(x.X)
	case *ast.IndexExpr:
		return b.isOwn(x.X)
	case *ast.UnaryExpr:
		return b.isOwn(x.X)
	case *ast.CompositeLit: // unless it holds a map of its caller
		return !edit.Contains(x, func(pair *ast.KeyValueExpr) bool {
			return edit.Plain(pair.Value) && ssax.IsMap(b.Info.TypeOf(pair.Value))
		})
	case *ast.CallExpr:
		return !b.Info.Types[x.Fun].IsType() && facts.StaticCallee(b.Package, x) == nil
	}
	v := b.Var(x)
	isBorrowed := func(o origin.Origin) bool {
		return o.Expr != nil && !o.Out && (o.Expr.End() > x.Pos() && edit.Plain(o.Expr) || o.Expr.End() <= x.Pos() && !b.isOwn(o.Expr))
	}
	return v != nil && v.Kind() == types.LocalVar && edit.Declares(b.Node, v) && !slices.ContainsFunc(origin.Assignments(b.Module, v), isBorrowed)
}

func isPlainValue(t types.Type) bool {
	_, isBasic := t.Underlying().(*types.Basic)
	return isBasic || edit.IsTime(t)
}

// isPlainCall reports whether s is the function's one send, or only computes. It reads the callees.
func (b *plainBody) isPlainCall(s *edit.Site) bool {
	callee := typeutil.Callee(b.Info, s.Call)
	fn, _ := callee.(*types.Func)
	switch tv := b.Info.Types[s.Call.Fun]; {
	case tv.IsType():
		return true
	case tv.IsBuiltin():
		return callee.Name() != "panic" && (b.ResultsOf(s.Call).Len() > 0 && callee.Name() != "copy" || len(s.Call.Args) > 0 && b.isOwn(s.Call.Args[0]))
	case b.readsAnswer(s):
		return true
	case b.isSend(s, fn):
		if !b.maySend {
			return false
		}
		b.maySend, b.sends = false, append(b.sends, s)
		b.err = b.readCallees(s, true)
		return true
	case len(calleesOf(s)) > 0:
		b.err = b.readCallees(s, false)
		return true
	}
	return fn != nil && facts.Describe(b.Package, s.Call).Effects == 0 && b.onlyComputes(s, fn)
}

// isSend reports whether s passes the message on. In a function that is declared to publish, that is
// a call of some library that can fail.
func (b *plainBody) isSend(s *edit.Site, fn *types.Func) bool {
	publishes := func(fn *edit.Func) bool { return facts.EffectsOf(fn.Package, fn.Node).Any(facts.Publishes) }
	if facts.Describe(b.Package, s.Call).Effects.Any(facts.Publishes) || slices.ContainsFunc(calleesOf(s), publishes) {
		return true
	}
	isLibrary := fn != nil && fn.Pkg() != nil && !b.Module.Declares(fn) && !catalog.IsInertStdlib(fn.Pkg().Path())
	return b.isPublisher && !publishes(b.Func) && isLibrary && !facts.Encodes(fn) && edit.EndsInError(b.ResultsOf(s.Call))
}

// readsAnswer reports whether s gets the error from the result of a send:
//
//	client.XAdd(ctx, entry).Err()
//	topic.Publish(ctx, m).Get(ctx)
func (b *plainBody) readsAnswer(s *edit.Site) bool {
	send, _ := origin.OriginOf(b.Module, b.Package, edit.ReceiverOf(s.Call)).Call()
	return send != nil && edit.Encloses(b.Node, send) && facts.Describe(b.Package, send).Effects.Any(facts.Publishes) && edit.EndsInError(b.ResultsOf(s.Call))
}

// mayRejectMessage reports whether the function uses an error that s computes from the message, as url.Parse does.
func (b *plainBody) mayRejectMessage(s *edit.Site) bool {
	h := facts.HandlingOf(s)
	isDiscarded := edit.Is[*ast.ExprStmt](s.Around[1]) || h != nil && h.Made != nil && edit.AllBlank(edit.Final(h.Made.Lhs))
	return edit.EndsInError(b.ResultsOf(s.Call)) && !isDiscarded && b.usesMessage(s.Call)
}

// onlyComputes reports whether the call of fn at s, which is not the module's, has the same result each time
// and changes only the function's own values.
func (b *plainBody) onlyComputes(s *edit.Site, fn *types.Func) bool {
	recv, results := fn.Signature().Recv(), b.ResultsOf(s.Call)
	switch {
	case fn.Pkg() == nil, recv != nil && len(s.Call.Args) == 0 && slices.Contains([]string{"String", "Bytes", "Hex"}, fn.Name()):
		return true
	case fn.Pkg().Path() == "context":
		return recv == nil || fn.Name() == "Err" || fn.Name() == "Done" // the relay's has other values and another deadline
	case b.Is(s.Call, "sync", "Mutex", "Lock", "Unlock"), b.Is(s.Call, "sync", "RWMutex", "Lock", "Unlock", "RLock", "RUnlock"):
		return true
	case isPlainOption(b.File, s.Call):
		return true
	case ssax.IsNondeterministic(fn):
		return false
	case ssax.Param(fn.Signature(), edit.IsContext) != catalog.NoArg: // it may read a value
		return false
	case facts.Encodes(fn) && (results.Len() > 1 || !edit.EndsInError(results) || recv == nil):
		return true
	case !facts.Encodes(fn) && b.mayRejectMessage(s):
		return false
	case catalog.IsInertStdlib(fn.Pkg().Path()):
	case isOfClient(b.File, fn) && !edit.EndsInError(results): // it builds a message, or sets a header
	case recv == nil && len(s.Call.Args) == 1 && types.Identical(b.Info.TypeOf(s.Call), types.NewPointer(fn.Signature().Params().At(0).Type())): // aws.String(s)
	default:
		return false
	}
	// A call for its effect changes its receiver, or else its first argument.
	isForEffect := edit.Is[*ast.ExprStmt](s.Around[1]) || edit.EndsInError(results) && results.Len() == 1
	switch {
	case !isForEffect:
		return true
	case recv != nil:
		return b.isOwn(edit.ReceiverOf(s.Call))
	}
	return len(s.Call.Args) > 0 && b.isOwn(s.Call.Args[0])
}
