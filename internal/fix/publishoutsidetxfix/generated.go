package publishoutsidetxfix

import (
	"cmp"
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file stores a publish in a generated outbox. The publish becomes a call of a small function
// that stores its arguments, and a relay function makes the original call after the commit:
//
//	pub.Publish(ctx, topic, body)  =>  enqueuePublish(ctx, tx, topic, body)
//
// stored.go decides how the arguments are stored, routecalls.go writes the two functions, and start.go
// starts the relay.

const onlyMail = "the message is an email, which is too little reason for a new outbox"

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
	if out != nil && out.generated != nil && sendsMail(commandOf(job)) {
		return fix.Decline(onlyMail)
	}
	var r *row
	if err == nil {
		r, err = generatedRow(job, out, carriers)
	}
	if err != nil {
		return fix.Declined(err)
	}
	return r.offer(f.Category, half)
}

// sendsMail reports whether the callee of s, its topic or the type of its message is named for a mail.
func sendsMail(s *edit.Site) bool {
	names := append(facts.TopicsOf(s), types.ExprString(s.Call.Fun))
	for _, arg := range s.Call.Args {
		if name := edit.NameOf(s.Info.TypeOf(arg)); name != nil {
			names = append(names, name.Name())
		}
	}
	return slices.ContainsFunc(names, func(name string) bool {
		return heuristic.MailName.Matches(name) && !heuristic.EntityChange.Matches(name)
	})
}

// driverOf returns the driver of the transaction or pool that the change half uses, or nil. If a
// context carries the transaction, it also returns the calls that put it there.
func driverOf(job, half *edit.Site) (*rewrite.Driver, []*edit.Site) {
	run := cmp.Or(facts.TxRunner(half), half)
	var handles []types.Type
	if lit := literalOf(run.Call); lit != nil {
		for v := range job.Info.TypeOf(lit).(*types.Signature).Params().Variables() {
			handles = append(handles, v.Type())
		}
	} else {
		if tx := facts.OpenTx(half); tx != nil {
			handles = append(handles, tx.Var.Type())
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
	if helperFor(half) != nil {
		return carriersIn(half)
	}
	if literalOf(run.Call) == nil || !slices.ContainsFunc(handles, edit.IsContext) {
		return nil, nil
	}
	return carriersOf(run)
}

// A calledOutbox is a generated outbox that is called with a transaction.
type calledOutbox struct {
	*types.Package
	driver *rewrite.Driver
	// generated is nil if the package exists.
	generated *edit.Generated
}

func isCalledOutbox(pkg *types.Package) bool {
	relay := pkg.Scope().Lookup("Relay")
	return relay != nil && ssax.HasMember(relay.Type(), "TypePrefix") && pkg.Scope().Lookup("Enqueue") != nil
}

// outboxFor returns the outbox for the transactions of a driver. It returns neither an outbox nor an
// error if the service has one of its own, beside which none is generated.
func outboxFor(job *edit.Site, driver *rewrite.Driver) (*calledOutbox, error) {
	for _, obj := range job.Module.Lookup("NewRelay") {
		if !isCalledOutbox(obj.Pkg()) {
			continue
		}
		out := &calledOutbox{Package: obj.Pkg(), driver: driver}
		switch {
		case !out.runsInOrder() && out.Scope().Lookup("PublisherFunc") == nil: // its relay has a publisher of its own
			continue
		case rewrite.DriverOfTx(out.txType()) != driver:
			return nil, errors.New("package " + out.Name() + " is for the transactions of another driver")
		case !out.isCurrent():
			return nil, errors.New("package " + out.Name() + " lacks what the fix needs: regenerate it first, with scaffold outbox -force")
		}
		return out, nil
	}
	isDrained := func(w facts.OutboxWriter) bool { return len(w.Relays) > 0 || w.Declared }
	root, dir := job.GeneratedDir(finding.Outbox)
	if root == "" || len(facts.Of(job.Package).Relays()) > 0 || slices.ContainsFunc(facts.Of(job.Package).Outbox().Writers, isDrained) {
		return nil, nil
	}
	g, err := job.Generate(finding.NewPackage{Kind: finding.Outbox, Dir: dir, Driver: driver.Name})
	if err != nil {
		return nil, err
	}
	out := &calledOutbox{g.Types, driver, g}
	if edit.NameOf(out.poolType()) == nil { // its package is not loaded, as with pgx and no pgxpool
		return nil, errors.New("a relay needs a pool of connections, such as a pgxpool.Pool, and the module has none")
	}
	return out, nil
}

func (o *calledOutbox) signature(name string) *types.Signature {
	return o.Scope().Lookup(name).Type().(*types.Signature)
}

var insertedTable = regexp.MustCompile(`INSERT INTO ([\w.]+)`)

// table returns the name of the table of o.
func (o *calledOutbox) table() string {
	if insert, ok := o.Scope().Lookup("insertMessage").(*types.Const); ok {
		if m := insertedTable.FindStringSubmatch(insert.Val().ExactString()); m != nil {
			return m[1]
		}
	}
	return "outbox"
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
	send := commandOf(job)
	if send.Call.Ellipsis.IsValid() || spreadsTuple(send) {
		return nil, errors.New("the arguments of " + job.CalleeName(send.Call) + " are not listed one by one")
	}
	checked, err := checkRepeatable(job)
	if err != nil {
		return nil, err
	}
	rt, err := routeOf(send, out)
	if err != nil {
		return nil, err
	}
	stored, err := storeCall(rt)
	if err != nil {
		return nil, err
	}
	// This comes last, since an option of the client may mend it, and would not help against the obstacles above.
	if err := checkConfirmed(job, checked); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(checked, callsOtherModule) {
		return nil, errors.New(job.CalleeName(job.Call) + " sends through another module, in which the fix cannot check that a relay would learn of a failure")
	}
	r := &row{Site: job, tx: out.txType(), absorbed: stored.absorbed, review: func(origin.Origin) review { return review{} }}
	if carriers != nil {
		r.way, r.tx = facts.ByContext, nil
	}
	name, isNew := rt.storeFuncName(stored, r.way)
	r.call = func(e *edit.Edits, at *place) string {
		args := []string{at.anyContext(e)}
		if r.way == facts.ByParam {
			args = append(args, at.tx)
		}
		for _, v := range stored.values {
			args = append(args, job.Source(v.expr))
		}
		return name + "(" + strings.Join(args, ", ") + ")"
	}
	r.finish = func(e *edit.Edits, at *place, v review) []finding.Fix {
		rt.blankUnusedParam(e)
		change := job.Change()
		change.Include(e)
		if out.generated != nil {
			change.Needs(out.generated)
		}
		for _, s := range carriers {
			if outer, ok := s.Around[1].(*ast.CallExpr); !ok || !usesOutboxKey(s.Package, outer) {
				in := change.In(s.File)
				in.Before(s.Call, s.Source(s.Call.Fun)+"(")
				in.Behind(s.Call, ", "+in.Import(out.Path())+".TxKey{}, "+s.Source(s.Call.Args[2])+")")
			}
			at.db = databaseOf(s.Package, s.Call.Args[2])
		}
		var err error
		if isNew {
			err = rt.addCall(change, name, stored, r.way)
		}
		if !out.runsInOrder() {
			err = cmp.Or(err, out.addOrdered(change, job))
		}
		if err != nil {
			return fix.Declined(err)
		}
		started, err := rt.start(change, at.db)
		if err != nil {
			return fix.Declined(err)
		}
		assumptions := []string{
			"the message may arrive later or twice, a failure to store it should fail the change, and a refusal by the broker should not",
			"messages can wait: " + scaffold.OrderRule,
			"one message at a time is fast enough, and those of other publishers may overtake it",
			"all processes of the program configure the publisher alike",
		}
		if slices.ContainsFunc(stored.encoded(), (*value).holdsText) {
			assumptions = append(assumptions, "the strings in the message's fields are valid UTF-8, since it is stored as JSON")
		}
		if out.waitForSQLite(change, job) {
			assumptions = append(assumptions, "each transaction of SQLite may take the write lock when it begins")
		}
		if keepReconnecting(change, job) {
			assumptions = append(assumptions, "the connection to NATS may reconnect for as long as it takes")
		}
		if rt.client == otherClient && send == job {
			assumptions = append(assumptions, job.CalleeName(job.Call)+" is safe for concurrent use, needs no value from its context, and returns nil only once the broker has the message")
		}
		return change.Unsafe("store the event in an outbox, in the transaction of the change", slices.Concat(assumptions, started, v.assumptions)...)
	}
	return r, nil
}

// blankUnusedParam renames the publisher to _ if it is a parameter that only the stored publish has used.
// Removing the parameter would break the callers.
func (rt *route) blankUnusedParam(e *edit.Edits) {
	param := rt.Var(rt.publisher)
	if param == nil || param.Kind() != types.ParamVar {
		return
	}
	isOtherUse := func(id *ast.Ident) bool { return id != rt.publisher && rt.Info.Uses[id] == param }
	if !edit.Contains(rt.TopLevel(), isOtherUse) {
		e.Between(param.Pos(), param.Pos()+token.Pos(len(param.Name())), "_")
	}
}

// waitForSQLite has the programs of job open their database with the options that a relay needs.
// It reports whether that takes an edit.
func (o *calledOutbox) waitForSQLite(change *edit.Change, job *edit.Site) (isEdited bool) {
	if o.Scope().Lookup("DSN") == nil {
		return false
	}
	programs := programsOf(job)
	for _, p := range job.Module.Packages {
		if p != job.Package && !slices.ContainsFunc(programs, func(main *edit.Package) bool { return p.IsPartOf(main.Types) }) {
			continue
		}
		for _, name := range sqliteNames(job.Module, p) {
			if file := p.File(p.Fset.Position(name.Pos()).Filename); file != nil {
				e := change.In(file)
				e.Before(name, e.Import(o.Path())+".DSN(")
				e.Behind(name, ")")
				isEdited = true
			}
		}
	}
	return isEdited
}

// addOrdered adds RunInOrder to the existing package o.
func (o *calledOutbox) addOrdered(change *edit.Change, job *edit.Site) error {
	home := job.Module.PackageOf(job.Fset.Position(o.Scope().Lookup("Enqueue").Pos()).Filename)
	source, err := scaffold.Ordered(home.Dir())
	if err != nil {
		return err
	}
	file := home.Create(source.Name, string(source.Data))
	if file == nil {
		return errors.New("package " + o.Name() + " already has a file " + source.Name)
	}
	change.In(file)
	return nil
}

// isCurrent reports whether o has the relay that the fix starts, or what that needs in order to be added.
func (o *calledOutbox) isCurrent() bool {
	if o.runsInOrder() {
		return o.Scope().Lookup("selectWindow") != nil
	}
	return o.Scope().Lookup("callPrefix") != nil
}

func (o *calledOutbox) runsInOrder() bool {
	return ssax.HasMember(o.Scope().Lookup("Relay").Type(), "RunInOrder")
}
