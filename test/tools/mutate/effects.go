package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// effects is a set of things that code may do. They are guessed from names, without the
// linter's catalog, so that the two do not share their blind spots.
type effects uint

const (
	publishes effects = 1 << iota
	receives
	acks
	nacks
	begins
	commits
	reads
	changes     // writes business data
	updates     // changes a row that exists
	storesEvent // inserts an outbox row
	marksEvent  // updates or deletes one
	claims      // inserts an inbox row, or any row unless it exists
	looksUp     // reads an inbox

	writes = changes | storesEvent | claims
)

func (e effects) has(some effects) bool { return e&some != 0 }

var (
	brokerPackage = regexp.MustCompile(`kafka|sarama|franz-go|amqp|rabbitmq|nats|watermill|asynq|queue|pubsub|pulsar|nsq|redis|/sqs|/sns|servicebus`)
	brokerMethods = map[effects]*regexp.Regexp{
		publishes:   regexp.MustCompile(`^(Publish\w*|Produce(Sync)?|WriteMessages|SendMessage\w*|XAdd|Enqueue(Context)?)$`),
		receives:    regexp.MustCompile(`^((Fetch|Read|Receive)Message|Poll(Fetches|Records)|XReadGroup|Fetch|Messages|Consume\w*)$`),
		acks:        regexp.MustCompile(`^((Double|X)?Ack|AckSync|(Commit|Mark|Delete)Messages?|(Mark)?CommitRecords)$`),
		nacks:       regexp.MustCompile(`^(Nack|Nak|NakWithDelay|Reject)$`),
		storesEvent: regexp.MustCompile(`^Insert(Many|ManyFast)?Tx$`),
	}

	storePackage = regexp.MustCompile(`^database/sql$|sqlx|jackc/pg|gorm|uptrace/bun|go-pg|mongo-driver`)
	beginMethod  = regexp.MustCompile(`^((Must)?Begin\w*|(With)?Transaction|RunInTx|Tx)$`)
	sqlMethod    = regexp.MustCompile(`^((Must|Named)?(Exec|Query|Prepare)\w*|(Get|Select)(Context)?|Raw|Queue)$`)
	sqlWrite     = regexp.MustCompile(`(?is)\b(?:INSERT\s+(?:OR\s+)?(?:IGNORE\s+)?INTO\s+([\w."%]+)|UPDATE\s+([\w."%]+)(?:\s+\w+){0,2}\s+SET\b|DELETE\s+FROM\s+([\w."%]+))`)
	sqlRead      = regexp.MustCompile(`(?is)\bSELECT\b.*?\bFROM\s+([\w."%]+)`)
	ormInsert    = regexp.MustCompile(`\.(Create(InBatches)?|FirstOrCreate|Insert(One|Many)?)$|(Create(Bulk)?|UpsertOne|InsertQuery)\.(Save|Exec)$`)
	ormUpdate    = regexp.MustCompile(`(DB|Collection)\.(Save|Update\w*|Delete\w*|ReplaceOne|FindOneAnd\w+)$|(Update|Delete)(One|Query)?\.(Save|Exec)$`)
	ormRead      = regexp.MustCompile(`\.(First|Take|Find|FindOne|Count\w*|Exists?|Only)$`)
	ifAbsent     = regexp.MustCompile(`(?i)DO\s*NOTHING|INSERT\s+(OR\s+)?IGNORE`)
	upsert       = regexp.MustCompile(`(?i)DO\s*UPDATE`)
	outboxName   = regexp.MustCompile(`(?i)outbox`)
	logName      = regexp.MustCompile(`(?i)audit(_?log)?s?\b`)
	inboxName    = regexp.MustCompile(`(?i)inbox|idempoten|dedup|(processed|consumed|handled|webhook|stripe)_?(event|message|webhook)`)

	contextType  = regexp.MustCompile(`^context\.Context$|mongo\.SessionContext$`)
	txType       = regexp.MustCompile(`\.Tx$`)
	poolType     = regexp.MustCompile(`\.(DB|Pool|DBTX)$|ent\.Client$`)
	txRunnerName = regexp.MustCompile(`Tx$|Transact|Atomic`)
)

func (p *program) isEnt(path string) bool {
	return slices.Contains(p.loaded.Imports[path], "entgo.io/ent")
}

// callsInto reports whether c calls a dependency whose path matches.
func (c *call) callsInto(library *regexp.Regexp) bool {
	fn, ok := c.in.objects[lastName(c.Fun)].(*types.Func)
	return ok && fn.Pkg() != nil && !c.in.isOwn(fn) && library.MatchString(fn.Pkg().Path())
}

func (p *program) isOwn(obj types.Object) bool {
	return obj.Pos().IsValid() && p.sources[p.between(obj.Pos(), obj.Pos()).File] != nil
}

func (c *call) libraryEffects() effects {
	fn, ok := c.in.objects[lastName(c.Fun)].(*types.Func)
	if !ok || fn.Pkg() == nil {
		return 0
	}
	// A service may declare its own interface for a client.
	isOpaque := len(c.in.resolve(c.Fun)) == 0 && c.in.isOwn(fn)
	if c.callsInto(brokerPackage) || isOpaque {
		for e, methods := range brokerMethods {
			if methods.MatchString(fn.Name()) {
				return e
			}
		}
	}
	if sqlMethod.MatchString(fn.Name()) {
		if e := sqlEffects(c.sql()); e != 0 {
			return e
		}
	}
	switch {
	case !c.in.isOwn(fn) && fn.Name() == "Claim": // an inbox from another module
		return claims
	case !c.callsInto(storePackage) && !isOpaque:
		return 0
	case beginMethod.MatchString(fn.Name()):
		return begins
	case fn.Name() == "Commit":
		return commits
	case fn.Signature().Recv() == nil:
		return 0
	}
	return c.ormEffects(typeName(fn.Signature().Recv().Type()) + "." + fn.Name())
}

// stringsOf returns the string literals in the arguments of c and in their definitions.
func (p *program) stringsOf(c *ast.CallExpr) (literals []*ast.BasicLit) {
	for _, arg := range c.Args[:min(len(c.Args), 3)] { // a context and a destination may precede the query
		for _, n := range p.withDefinitions(arg) {
			literals = append(literals, find[*ast.BasicLit](n)...)
		}
	}
	return filter(literals, func(lit *ast.BasicLit) bool { return lit.Kind == token.STRING })
}

func (c *call) sql() (text string) {
	for _, lit := range c.in.stringsOf(c.CallExpr) {
		text += lit.Value[1:len(lit.Value)-1] + " "
	}
	return text
}

func sqlEffects(sql string) effects {
	write, read := sqlWrite.FindStringSubmatch(sql), sqlRead.FindStringSubmatch(sql)
	switch {
	case write != nil && write[1] != "":
		return insertEffects(write[1], sql)
	case write != nil:
		return updateEffects(write[2] + write[3])
	case read != nil:
		return readEffects(read[1])
	}
	return 0
}

// ormEffects takes the table from the names and types in the call, and from the caller's package and receiver.
func (c *call) ormEffects(method string) effects {
	f := c.in
	table := method + " " + f.pkg.Name + " " + f.text(c.Fun)
	for _, arg := range c.Args {
		table += " " + f.typeOf(arg).String()
	}
	if recv := f.signature.Recv(); recv != nil {
		table += " " + typeName(recv.Type())
	}
	table = strings.ReplaceAll(table, f.pkg.Module, "")
	switch {
	case ormInsert.MatchString(method):
		return insertEffects(table, f.text(c))
	case ormUpdate.MatchString(method):
		return updateEffects(table)
	case ormRead.MatchString(method):
		return readEffects(table)
	}
	return 0
}

func insertEffects(table, statement string) effects {
	switch {
	case outboxName.MatchString(table):
		return storesEvent
	case inboxName.MatchString(table):
		return claims
	case logName.MatchString(table):
		return 0
	case ifAbsent.MatchString(statement):
		return claims | changes
	case upsert.MatchString(statement):
		return changes | updates
	}
	return changes
}

func updateEffects(table string) effects {
	switch {
	case outboxName.MatchString(table):
		return marksEvent
	case inboxName.MatchString(table):
		return 0
	}
	return changes | updates
}

func readEffects(table string) effects {
	if inboxName.MatchString(table) {
		return reads | looksUp
	}
	return reads
}

func (c *call) effects() effects {
	e := c.direct
	for _, g := range c.callees {
		e |= g.effects
	}
	return e
}

func (p *program) effectsOf(n ast.Node) (e effects) {
	for _, c := range find[*ast.CallExpr](n) {
		if c := p.calls[c]; c != nil { // unless it initializes a global variable
			e |= c.effects()
		}
	}
	return e
}

// effectsWhere returns the effects of the calls of f that keep accepts.
func (f *function) effectsWhere(keep func(*call) bool) (e effects) {
	for _, c := range f.ownCalls {
		if more := c.effects() &^ e; more != 0 && keep(c) {
			e |= more
		}
	}
	return e
}

func (f *function) effectsBefore(n ast.Node) effects {
	return f.effectsWhere(func(c *call) bool { return f.precedes(c, n) })
}

func (f *function) effectsAfter(n ast.Node) effects {
	return f.effectsWhere(func(c *call) bool { return f.precedes(n, c) })
}

func (p *program) propagateEffects() {
	for grown := true; grown; {
		grown = false
		for _, f := range p.functions {
			if e := f.effectsOf(f.body); e != f.effects {
				f.effects, grown = e, true
			}
		}
	}
}
