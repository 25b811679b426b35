package publishoutsidetxfix

import (
	"cmp"
	"errors"
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file stores a publish in a generated outbox. The publish becomes a call of a small function
// that stores its arguments, and a relay function makes the original call after the commit:
//
//	pub.Publish(ctx, topic, body)  =>  enqueuePublish(ctx, tx, topic, body)
//
// stored.go decides how the arguments are stored, route.go writes the two functions, and start.go
// starts the relay.

// fixGenerated returns nil if no transaction is in reach, or the module has an outbox of another kind.
func fixGenerated(job, half *edit.Site, f *finding.Finding) []finding.Fix {
	if half == nil || f.Category == category.BeforeWrite || twinRow(job) != nil {
		return nil
	}
	driver, carriers := driverOf(job, half)
	if driver == nil {
		return nil
	}
	out, err := outboxFor(job, driver)
	if out == nil && err == nil {
		return nil
	}
	var r *row
	if err == nil {
		r, err = generatedRow(job, out, carriers)
	}
	if err != nil {
		return fix.Decline(err.Error(), storeByHand)
	}
	return r.offer(f.Category, half)
}

// driverOf returns the driver of the transaction or pool that the change half uses, or nil. If a
// context carries the transaction, it also returns the calls that put it there.
func driverOf(job, half *edit.Site) (*rewrite.Driver, []*edit.Site) {
	run := half
	if helper := transactionAround(half); helper != nil {
		run = helper
	}
	var handles []types.Type
	if lit := literalOf(run.Call); lit != nil {
		for v := range job.Info.TypeOf(lit).(*types.Signature).Params().Variables() {
			handles = append(handles, v.Type())
		}
	} else {
		for _, id := range commitReceivers(half) {
			handles = append(handles, job.Info.TypeOf(id))
		}
		for x := range edit.All[ast.Expr](half.Call) {
			if edit.Plain(x) && job.Info.Types[x].IsValue() {
				handles = append(handles, job.Info.TypeOf(x))
			}
		}
	}
	for _, t := range handles {
		if d := cmp.Or(rewrite.DriverOfTx(t), rewrite.DriverOfPool(t)); d != nil {
			return d, nil
		}
	}
	if literalOf(run.Call) == nil || !slices.ContainsFunc(handles, edit.IsContext) {
		return nil, nil
	}
	return carriersOf(run)
}

// carriersOf returns the calls of context.WithValue with which the module puts a transaction into a
// context, if the helper that run calls is among their functions.
func carriersOf(run *edit.Site) (driver *rewrite.Driver, carriers []*edit.Site) {
	withValue, _ := run.Lookup("context", "WithValue").(*types.Func)
	if withValue == nil {
		return nil, nil
	}
	below, isUsed := facts.Below(run.File, run.Call), false
	for _, origin := range facts.CallsOf(run.Module, withValue) {
		call, _ := origin.Call()
		d := rewrite.DriverOfTx(origin.Pkg.Info.TypeOf(call.Args[2]))
		if d == nil {
			continue
		}
		s := run.Anywhere(origin.Pkg.Fset.Position(call.Pos()))
		if s == nil || !edit.Plain(call.Args[2]) || driver != nil && d != driver {
			return nil, nil
		}
		driver, carriers = d, append(carriers, s.Enclosing(call))
		isUsed = isUsed || slices.ContainsFunc(below, func(fn *edit.Func) bool { return edit.Encloses(fn.Node, call) })
	}
	if !isUsed {
		return nil, nil
	}
	return driver, carriers
}

// A calledOutbox is a generated outbox that is called with a transaction.
type calledOutbox struct {
	*types.Package
	driver *rewrite.Driver
	// generated is nil if the package exists.
	generated *edit.Generated
}

// outboxFor returns the outbox for the transactions of a driver. It returns neither an outbox nor an
// error if the service has one of its own, beside which none is generated.
func outboxFor(job *edit.Site, driver *rewrite.Driver) (*calledOutbox, error) {
	for _, obj := range job.Module.Lookup("PublisherFunc") {
		relay, enqueue := obj.Pkg().Scope().Lookup("Relay"), obj.Pkg().Scope().Lookup("Enqueue")
		if relay == nil || enqueue == nil || !ssax.HasMember(relay.Type(), "TypePrefix") {
			continue
		}
		if out := (&calledOutbox{Package: obj.Pkg(), driver: driver}); rewrite.DriverOfTx(out.txType()) == driver {
			return out, nil
		}
		return nil, errors.New("package " + obj.Pkg().Name() + " is for the transactions of another driver")
	}
	isRelayed := func(w outboxes.Writer) bool { return len(w.Relays) > 0 || w.Declared }
	root, dir := job.GeneratedDir(finding.Outbox)
	if root == "" || len(facts.Of(job.Package).Relays()) > 0 || slices.ContainsFunc(facts.Of(job.Package).Outbox().Writers, isRelayed) {
		return nil, nil
	}
	g, err := job.Generate(finding.NewPackage{Kind: finding.Outbox, Dir: dir, Driver: driver.Name})
	if err != nil {
		return nil, err
	}
	return &calledOutbox{g.Types, driver, g}, nil
}

func (o *calledOutbox) signature(name string) *types.Signature {
	return o.Scope().Lookup(name).Type().(*types.Signature)
}

// txType returns the type of the transactions that o takes.
func (o *calledOutbox) txType() types.Type { return o.signature("Enqueue").Params().At(1).Type() }

// poolType returns the type of the pool as the module's code has it. The transactions of sqlx, bun
// and gorm come from a type of their own package, and not from the *sql.DB that the relay takes.
func (o *calledOutbox) poolType() types.Type {
	if own := edit.NameOf(o.txType()).Pkg().Scope().Lookup("DB"); own != nil {
		return types.NewPointer(own.Type())
	}
	return o.signature("NewRelay").Params().At(0).Type()
}

// generatedRow returns the row that stores the publish job in out.
func generatedRow(job *edit.Site, out *calledOutbox, carriers []*edit.Site) (*row, error) {
	if err := checkReplayable(job); err != nil {
		return nil, err
	}
	rt, err := routeOf(job, out)
	if err != nil {
		return nil, err
	}
	stored, err := storeCall(job)
	if err != nil {
		return nil, err
	}
	r := &row{Site: job, tx: out.txType(), absorbed: stored.absorbed, review: func(facts.Origin) review { return review{} }}
	if carriers != nil {
		r.way, r.tx = outboxes.ByContext, nil
	}
	name := rt.nameFor(stored, r.way)
	r.call = func(e *edit.Edits, at *place) (string, bool) {
		args := []string{at.ctx, at.tx}
		if at.ctx == "" {
			args[0] = e.Import("context") + ".Background()"
		}
		if r.way == outboxes.ByContext {
			args = args[:1]
		}
		for _, v := range stored.values {
			args = append(args, job.Source(v.expr))
		}
		return name + "(" + strings.Join(args, ", ") + ")", true
	}
	r.finish = func(e *edit.Edits, at *place, v review) []finding.Fix {
		change := job.Change()
		change.Include(e)
		if out.generated != nil {
			change.Needs(out.generated)
		}
		for _, s := range carriers {
			in := change.In(s.File)
			in.Before(s.Call, in.Import(out.Path())+".NewContext(")
			in.Behind(s.Call, ", "+s.Source(s.Call.Args[2])+")")
			at.db = databaseOf(s.Package, s.Call.Args[2])
		}
		if err := errors.Join(rt.add(change, name, stored, r.way), addCarrier(change, job, out, carriers)); err != nil {
			return fix.Decline(err.Error(), storeByHand)
		}
		started, err := rt.start(change, at.db)
		if err != nil {
			return fix.Decline(err.Error(), "generate an outbox with `deliverylint scaffold outbox`, start its relay, and "+storeByHand)
		}
		callee := job.CalleeName(job.Call)
		assumptions := []string{
			"the message may arrive later or twice, and a failure to store it should fail the change",
			callee + " is safe for concurrent use, needs no value from its context, and returns nil only once the broker has the message",
		}
		if usesChannel(job) {
			assumptions = append(assumptions, "the program reopens a closed AMQP channel or restarts; until then the messages wait, and callers see no error")
		}
		if stored.key == "" {
			assumptions = append(assumptions, "these messages may overtake each other, since no key was found to order them by")
		}
		return change.Unsafe("store the event in an outbox, in the transaction of the change", slices.Concat(assumptions, started, v.assumptions)...)
	}
	return r, nil
}

// usesChannel reports whether job publishes on an AMQP channel, which does not reconnect by itself.
func usesChannel(job *edit.Site) bool {
	return slices.ContainsFunc(facts.Below(job.File, job.Call), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(call *ast.CallExpr) bool { return facts.Describe(fn.Package, call).Broker == "amqp" })
	})
}

// addCarrier lets an existing outbox take its transaction from a context, if there are carriers.
func addCarrier(change *edit.Change, job *edit.Site, out *calledOutbox, carriers []*edit.Site) error {
	if carriers == nil || out.Scope().Lookup("EnqueueContext") != nil {
		return nil
	}
	home := job.Module.PackageOf(job.Fset.Position(out.Scope().Lookup("Enqueue").Pos()).Filename)
	plan, err := scaffold.NewPlan(scaffold.Options{Spec: scaffold.Spec{Kind: "outbox", Broker: "custom"}, Dir: home.Dir(), Migrations: "none"})
	if err != nil {
		return err
	}
	carrier, err := plan.Carrier()
	if err != nil {
		return err
	}
	file := home.Create(filepath.Base(carrier.Name), string(carrier.Data))
	if file == nil {
		return errors.New("package " + out.Name() + " cannot take a transaction from a context")
	}
	change.In(file)
	return nil
}

// checkReplayable fails unless the publish would do the same later, in the relay, and tell it of a failure.
func checkReplayable(job *edit.Site) error {
	name := job.CalleeName(job.Call)
	switch {
	case !edit.EndsInError(job.ResultsOf(job.Call)):
		return errors.New(name + " returns no error, so a relay would not learn of a failure")
	case job.Call.Ellipsis.IsValid() || spreadsTuple(job):
		return errors.New("the arguments of " + name + " are not listed one by one")
	case facts.UsesDatabase(job.File, job.Call, facts.ReadsStore|facts.WritesStore|facts.Transacts), facts.EffectsOf(job.Package, job.Call).Any(facts.CallsOut | facts.Settles):
		return errors.New(name + " does more than publish, which a relay would do later")
	case job.Module.Imports("github.com/aws/aws-lambda-go/lambda"):
		return errors.New("the module has a Lambda function, whose relay would be frozen between invocations")
	case mayRejectDuplicates(job):
		return errors.New("the code relies on asynq to reject a duplicate task, which a relay would learn only after the commit")
	}
	for _, callee := range facts.Callees(job.Package, job.Call) {
		for _, fn := range facts.Below(callee.File, callee.Node) {
			publishes := func(spawn *ast.GoStmt) bool { return facts.EffectsOf(fn.Package, spawn).Any(facts.Publishes) }
			if edit.Contains(fn.Node, publishes) {
				return errors.New(name + " publishes in a goroutine, so a relay would not learn of a failure")
			}
			readsValue := func(call *ast.CallExpr) bool { return fn.Is(call, "context", "Context", "Value") }
			if edit.Contains(fn.Node, readsValue) && !logs(fn.Types.Path()) && fn.Types.Name() != "log" {
				return errors.New(name + " reads a value of its context, which a relay would not have")
			}
		}
	}
	return nil
}

// mayRejectDuplicates reports whether job uses asynq in a module that makes some tasks unique. The
// option may be part of a task that is built anywhere.
func mayRejectDuplicates(job *edit.Site) bool {
	const asynq = "github.com/hibiken/asynq"
	enqueues := slices.ContainsFunc(facts.Below(job.File, job.Call), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(call *ast.CallExpr) bool { return fn.Is(call, asynq, "Client", "Enqueue", "EnqueueContext") })
	})
	return enqueues && slices.ContainsFunc([]string{"TaskID", "Unique"}, func(name string) bool {
		option, _ := job.Lookup(asynq, name).(*types.Func)
		return option != nil && facts.Uses(job.Module, option) > 0
	})
}
