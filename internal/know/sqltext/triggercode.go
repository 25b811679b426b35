package sqltext

// A triggerCode finds the effects of the code that triggers run. It does not parse the procedural languages.
// It scans the tokens for assignments, writes, errors and calls, and assumes that each of them may run.
// Calls are not followed, but make the effects Unread. In an expression, a function that no script
// defines is taken for a built-in one without effects.
type triggerCode struct {
	definitions map[string][][]token      // of each routine, in all histories
	effects     map[string]TriggerEffects // of the functions that were read
}

// newTriggerCode returns a triggerCode that knows the routines of all the databases.
func newTriggerCode(all []*database) triggerCode {
	code := triggerCode{definitions: map[string][][]token{}, effects: map[string]TriggerEffects{}}
	for _, db := range all {
		for name, definition := range db.definitions {
			code.definitions[name] = append(code.definitions[name], definition)
		}
	}
	return code
}

// ofFunction returns the combined effects of all definitions of the named function.
func (c triggerCode) ofFunction(name string) TriggerEffects {
	effects, ok := c.effects[name]
	if ok {
		return effects
	}
	effects.Unread = c.definitions[name] == nil
	for _, definition := range c.definitions[name] {
		body := bodyOf(definition)
		effects.include(c.ofBody(body))
		effects.Unread = effects.Unread || body == nil
	}
	effects.Sets = sortedSet(effects.Sets)
	c.effects[name] = effects
	return effects
}

// ofBody returns the effects of the statements in body.
func (c triggerCode) ofBody(body []token) (effects TriggerEffects) {
	t := &text{toks: body}
	isTarget := t.intoTargets()
	for i, tok := range body {
		before, after := t.at(i-1).up, t.at(i+1).up
		isAssigned := oneOf(after, "=", ":=")
		switch {
		case t.is(i, "NEW", "."):
			if isTarget[i] || t.assignsNewColumn(i) {
				effects.Sets = append(effects.Sets, t.ident(i+2))
			}
		case tok.up == "NEW" && (isAssigned || isTarget[i]): // the whole row is replaced
			effects.Unread = true
		case isAssigned && oneOf(before, "SET", ","): // SQLite changes the row with an UPDATE
			effects.Sets = append(effects.Sets, t.ident(i))
		case startsWrite(body, i), oneOf(tok.up, "NOTIFY", "PG_NOTIFY"):
			effects.Writes = true
			effects.Accumulates = effects.Accumulates || !t.storesTime(i)
		case oneOf(tok.up, "RAISE", "SIGNAL", "ASSERT", "THROW", "RAISERROR"):
			onlyLogs := oneOf(after, "NOTICE", "WARNING", "INFO", "LOG", "DEBUG")
			effects.Rejects = effects.Rejects || !onlyLogs
		case oneOf(tok.up, "CALL", "EXEC", "EXECUTE", "PERFORM"):
			effects.Unread = effects.Unread || after != "PG_NOTIFY" // which counts as a write above
		case after == "(" && c.definitions[t.ident(i)] != nil: // a call of a routine that the scripts define
			effects.Unread = true
		}
	}
	return effects
}

// assignsNewColumn reports whether the three tokens NEW . column at i are the target of an assignment.
func (t *text) assignsNewColumn(i int) bool {
	onlyCompares := oneOf(t.at(i-1).up, "IF", "ELSIF", "ELSEIF", "WHEN", "AND", "OR", "NOT", "WHERE", "(") // IF NEW.total = 0
	return !onlyCompares && oneOf(t.at(i+3).up, "=", ":=")
}

// intoTargets returns the tokens at which a target of INTO starts:
//
//	SELECT a, b INTO [STRICT] total, NEW.version FROM ...
func (t *text) intoTargets() map[int]bool {
	targets := map[int]bool{}
	for i := 0; i < len(t.toks); i++ {
		if !t.is(i, "INTO") {
			continue
		}
		if t.is(i+1, "STRICT") {
			i++
		}
		for more := true; more; more = t.is(i, ",") {
			targets[i+1] = true
			i += 2
			for t.is(i, ".") {
				i += 2
			}
		}
	}
	return targets
}

// storesTime reports whether the statement at i only sets one column to the time, which is how a
// trigger of SQLite maintains it:
//
//	UPDATE orders SET updated_at = CURRENT_TIMESTAMP WHERE id = NEW.id
func (t *text) storesTime(i int) bool {
	set, column, equals, value := i+2, i+3, i+4, i+5
	isUpdate := t.is(i, "UPDATE") && t.is(set, "SET") && t.is(equals, "=")
	isClock := isClockFunc(t.at(value).up) || isTimeFunc(t.at(value).up)
	if !isUpdate || !isClock {
		return false
	}
	for j := value + 1; j < len(t.toks); j++ {
		switch {
		case t.is(j, "WHERE"):
			return true
		case t.is(j, ";"): // it changes every row
			return false
		case t.is(j, "="): // it sets another column too
			return false
		case t.ident(j) == t.ident(column): // it builds on the old time
			return false
		}
	}
	return false
}
