package sqltext

import (
	"cmp"
	"slices"
	"strings"
)

// This file finds the triggers of each table. PostgreSQL's rules count as triggers.
//
// While a history (one sequence of migration scripts) is applied, its triggers are only recorded, because
// their functions may be replaced later, or defined in another history. Once all histories are read,
// attachTriggers adds the effects of the code, which triggercode.go finds.

// A Trigger is code that the database runs when a statement changes a table.
type Trigger struct {
	Name string
	// Verbs are the statements that may fire it.
	Verbs []Verb
	// PerRow reports whether it is known to run only for the rows that a statement changes.
	PerRow bool
	TriggerEffects
}

// TriggerEffects describes what the code of a trigger may do.
type TriggerEffects struct {
	// Sets lists the columns that it may assign.
	Sets []string
	// Writes reports whether it may change other rows, or notify.
	Writes bool
	// Accumulates is like Writes, but leaves out an UPDATE that only stores the time.
	// Neither covers an assignment to the row itself, even one such as NEW.version := OLD.version + 1.
	Accumulates bool
	// Rejects reports whether it may raise an error.
	Rejects bool
	// Unread reports whether it runs code that is not known, and so may set any column.
	// Writes, Accumulates and Rejects are then true.
	Unread bool
}

// MaySet reports whether the trigger may assign a column.
func (t Trigger) MaySet(column string) bool { return t.Unread || slices.Contains(t.Sets, column) }

// include adds the effects of other code.
func (t *TriggerEffects) include(other TriggerEffects) {
	t.Sets = append(t.Sets, other.Sets...)
	t.Unread = t.Unread || other.Unread
	t.Writes = t.Writes || other.Writes || t.Unread
	t.Accumulates = t.Accumulates || other.Accumulates || t.Unread
	t.Rejects = t.Rejects || other.Rejects || t.Unread
}

// A triggerDef is a trigger of one history. It has either a function or a body.
type triggerDef struct {
	Trigger
	table    *tableDef
	function string
	body     []token
	dropped  bool
}

// A triggerKey is how DROP TRIGGER refers to a trigger. Only PostgreSQL names the table.
type triggerKey struct {
	name  string
	table *tableDef
}

// createTrigger applies what follows CREATE TRIGGER:
//
//	touch BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION touch()   -- with a function
//	touch BEFORE UPDATE ON orders FOR EACH ROW SET NEW.updated_at = NOW() -- with a body
func (r *ddlReader) createTrigger() {
	def := &triggerDef{Trigger: Trigger{Name: r.objectName().name}}
	for len(r.toks) > 0 && !r.accept("ON") {
		if up := r.next().up; isWriteVerb(up) {
			def.Verbs = append(def.Verbs, Verb(strings.ToLower(up)))
		}
	}
	r.db.addTrigger(def, r.objectName())
	def.body = r.toks
	rest := &text{toks: r.toks}
	for i := range rest.toks {
		def.PerRow = def.PerRow || rest.is(i, "FOR", "EACH", "ROW")
	}
	if r.skipTo("EXECUTE"); r.accept("EXECUTE") && r.accept("FUNCTION", "PROCEDURE") {
		def.function, def.body = r.objectName().name, nil
	}
	if def.function == "moddatetime" && r.accept("(") { // an extension that ships with PostgreSQL
		def.function, def.Sets = "", []string{r.word()}
	}
	r.toks = nil
}

// createRule applies what follows CREATE RULE. A rule can replace the statement.
func (r *ddlReader) createRule() {
	def := &triggerDef{Trigger: Trigger{Name: r.word(), TriggerEffects: TriggerEffects{Unread: true}}}
	if r.skipTo("TO"); r.accept("TO") {
		r.db.addTrigger(def, r.objectName())
	}
}

// addTrigger adds def to the table named on. It replaces that table's trigger of the same name.
func (db *database) addTrigger(def *triggerDef, on objectName) {
	if def.Verbs == nil { // they follow the table in T-SQL
		def.Verbs = []Verb{VerbInsert, VerbUpdate, VerbDelete}
	}
	def.table = cmp.Or(db.lookup(on), &tableDef{objectName: on}) // another history may create it
	key := triggerKey{name: def.Name, table: def.table}
	db.dropTrigger(key)
	db.triggers = append(db.triggers, def)
	db.triggersByName[key] = def
	db.triggersByName[triggerKey{name: def.Name}] = def
}

// dropTrigger applies what follows DROP TRIGGER or DROP RULE.
func (r *ddlReader) dropTrigger() {
	key := triggerKey{name: r.objectName().name}
	if r.accept("ON") {
		if key.table = r.db.lookup(r.objectName()); key.table == nil {
			return
		}
	}
	r.db.dropTrigger(key)
}

// dropTrigger marks a trigger as dropped. A name that is only known at run time drops none.
func (db *database) dropTrigger(key triggerKey) {
	if def := db.triggersByName[key]; def != nil && !isComputedName(key.name) {
		def.dropped = true
	}
}

// attachTriggers gives the tables their triggers. The function of a trigger may be in any history.
func attachTriggers(tables map[string]*Table, all []*database) {
	code := newTriggerCode(all)
	// A script may create triggers in a loop, on tables whose names are only known at run time.
	// These triggers are merged into one, which every table gets.
	var anywhere Trigger
	for _, db := range all {
		for _, def := range db.triggers {
			if def.dropped || def.table.dropped {
				continue
			}
			def.include(code.ofBody(def.body))
			if def.function != "" {
				def.include(code.ofFunction(def.function))
			}
			if isComputedName(def.table.name) {
				anywhere.include(def.TriggerEffects)
				anywhere.Verbs = append(anywhere.Verbs, def.Verbs...)
			} else if t := tables[def.table.name]; t != nil {
				t.Triggers = append(t.Triggers, def.Trigger)
			}
		}
	}
	if anywhere.Verbs != nil {
		for _, t := range tables {
			t.Triggers = append(t.Triggers, anywhere)
		}
	}
}
