package scaffold

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/hint"
)

// This file plans the outbox for MongoDB. It is one file, which shares no code with the outbox for SQL.

// MongoDB is the value of -db for that database.
const MongoDB = "mongodb"

// MongoDrivers returns the values of -driver for versions 1 and 2 of its driver.
func MongoDrivers() []string { return []string{"mongo", "mongo2"} }

const mongo1, mongo2 = "go.mongodb.org/mongo-driver", "go.mongodb.org/mongo-driver/v2"

// mongoSignature leaves out package bson, whose IDs are also used with other databases.
var mongoSignature = signature{"mongo": {mongo1 + "/mongo", mongo1}, "mongo2": {mongo2 + "/mongo", mongo2}}

// generatedCollection matches the line of a generated outbox that names its collection.
var generatedCollection = regexp.MustCompile(`messages := db\.Collection\("(\w+)", options\.Collection\(\)`)

// HasMongoOutbox reports whether t holds a generated outbox for MongoDB.
func (t Target) HasMongoOutbox() bool {
	return generatedCollection.MatchString(readText(filepath.Join(t.Dir, "outbox.go")))
}

// NewMongoPlan is like [NewPlan] if the flags or the module call for MongoDB. Otherwise it returns
// nil and no error.
func NewMongoPlan(o Options) (*Plan, error) {
	if err := o.checkValues(); err != nil {
		return nil, err
	}
	isNamed := o.DB == MongoDB || slices.Contains(MongoDrivers(), o.Driver)
	hasSQLPackage := generatedSource(o.Dir, o.Kind) != ""
	if !isNamed && (o.DB != "" || o.Driver != "" || hasSQLPackage) {
		return nil, nil
	}
	target, err := Locate(o.Dir)
	if err != nil {
		return nil, err
	}
	if err := target.checkReplaceable(); err != nil {
		return nil, err
	}
	if !isNamed && (&module{file: target.modFile}).requirement(mongo2) == nil { // it also finds version 1
		return nil, nil
	}
	p := &Plan{spec: o.Spec, target: target}
	if p.module, err = inspect(target); err != nil {
		return nil, err
	}
	name := filepath.Join(o.Dir, "outbox.go")
	drivers := p.module.find(mongoSignature)
	if previous := generatedCollection.FindStringSubmatch(readText(name)); previous != nil {
		p.spec.table, drivers = previous[1], mongoSignature.match(importsOf(readText(name)))
	} else if !isNamed && !p.module.hasOnlyMongo() {
		return nil, nil
	}
	if err := o.checkForMongo(); err != nil {
		if !isNamed {
			err = fmt.Errorf("%w; if the module also has an SQL database, name it with -db", err)
		}
		return nil, fmt.Errorf("scaffold: %w", err)
	}
	if hasSQLPackage {
		return nil, fmt.Errorf("%s holds an outbox for SQL: name another folder with -dir", o.Dir)
	}
	if !isNamed {
		p.note("Detected -db " + MongoDB + ".")
	}
	p.spec.DB, p.spec.Package, p.spec.Owner = MongoDB, target.Package, target.owner()
	p.choose(&p.spec.Driver, "-driver", drivers, "mongo2")
	p.spec.client = target.Client(map[string]string{"mongo": mongo1, "mongo2": mongo2}[p.spec.Driver])
	p.chooseCollection()
	if p.Files, err = render(p.spec, "mongo.go"); err != nil {
		return nil, err
	}
	p.Files[0].Name = name
	p.constrainVersion()
	return p, nil
}

// hasOnlyMongo reports whether the module uses MongoDB, and shows no sign of SQL.
func (m *module) hasOnlyMongo() bool {
	if imports := slices.Sorted(maps.Keys(m.imports)); len(mongoSignature.match(imports)) > 0 {
		return len(dbSignature.match(imports))+len(driverSignature.match(imports))+len(m.opened) == 0
	}
	return len(m.find(mongoSignature)) > 0 && len(m.find(dbSignature))+len(m.find(driverSignature))+len(m.opened) == 0
}

// checkForMongo returns an error if o asks for something that is written only for SQL.
func (o Options) checkForMongo() error {
	switch {
	case o.DB != "" && o.DB != MongoDB:
		return fmt.Errorf("-driver %s is written for %s only, not for %s", o.Driver, MongoDB, o.DB)
	case o.Driver != "" && !slices.Contains(MongoDrivers(), o.Driver):
		return fmt.Errorf("-db %s takes -driver %s, not %s", MongoDB, list(MongoDrivers()), o.Driver)
	case o.Kind == "inbox":
		return errors.New("MongoDB has no generated inbox: in the handler's transaction, insert a document whose _id is the message's ID")
	case o.Broker != "" && o.Broker != "custom":
		return errors.New("the outbox for MongoDB has no generated publisher: leave out -broker, and pass your own function to Drain")
	case o.Tests:
		return errors.New("the outbox for MongoDB has no generated tests: leave out -tests")
	case cmp.Or(o.Migrations, noTool) != noTool, o.MigrationsDir != "":
		return errors.New("the outbox for MongoDB creates its own collection: leave out -migrations and -migrations-dir")
	}
	return nil
}

// chooseCollection picks a name that the module does not mention, because Drain deletes what it finds there.
func (p *Plan) chooseCollection() {
	if p.spec.table != "" {
		return
	}
	isMentioned := func(name string) bool {
		return slices.ContainsFunc(p.module.goFiles, func(file string) bool {
			return containsAny(readBytes(file), `"`+name+`"`, "`"+name+"`")
		})
	}
	name := "outbox"
	for n := 2; isMentioned(name); n++ { // the module has only so many strings
		name = fmt.Sprint("outbox", n)
	}
	if p.spec.table = name; name != "outbox" {
		p.note("The module may have a collection named outbox, so the new one is " + name + ".")
	}
}

// Collection is the name of the collection of an outbox for MongoDB.
func (v view) Collection() string { return v.table }

// mongoSteps returns the steps that put an outbox for MongoDB to use.
func mongoSteps(flags hint.Flags) []string {
	return []string{
		"Check that the server is a replica set, which may have one member: transactions need one.",
		"Call Open at the start, and replace each write and its publish by one call of Commit: " + flags.Line(hint.Lint.With("-plan").On("./...")) + " lists the places.",
		"Call Drain on a timer, with a function that waits for the broker's confirmation. Log its errors.",
		"Keys stay in order only if one process at a time calls Drain. Make consumers skip a key and version that they have seen.",
	}
}
