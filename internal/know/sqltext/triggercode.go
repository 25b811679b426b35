package sqltext

// triggerCode finds the effects of the code that triggers run.
type triggerCode struct {
	definitions map[string][][]token // of each routine, in all histories
	effects     map[string]Trigger   // of the functions that were read
}

func (c triggerCode) ofFunction(name string) Trigger {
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

func (c triggerCode) ofBody(body []token) (effects Trigger) {
	t := &text{toks: body}
	for i, tok := range body {
		before, after := t.at(i-1).up, t.at(i+1).up
		isAssigned := oneOf(after, "=", ":=")
		switch {
		case t.is(i, "NEW", "."):
			isCondition := oneOf(before, "IF", "ELSIF", "ELSEIF", "WHEN", "AND", "OR", "NOT", "WHERE", "(")
			if before == "INTO" || !isCondition && oneOf(t.at(i+3).up, "=", ":=") {
				effects.Sets = append(effects.Sets, t.ident(i+2))
			}
		case tok.up == "NEW" && (isAssigned || before == "INTO"): // the whole row is replaced
			effects.Unread = true
		case isAssigned && oneOf(before, "SET", ","): // SQLite changes the row with an UPDATE
			effects.Sets = append(effects.Sets, t.ident(i))
		case isWriteVerb(tok.up) && after != "(", oneOf(tok.up, "NOTIFY", "PG_NOTIFY", "TRUNCATE"):
			effects.Writes = true
			effects.Accumulates = effects.Accumulates || !t.storesTime(i)
		case oneOf(tok.up, "RAISE", "SIGNAL", "ASSERT", "THROW", "RAISERROR"):
			effects.Rejects = effects.Rejects || !oneOf(after, "NOTICE", "WARNING", "INFO", "LOG", "DEBUG")
		case oneOf(tok.up, "CALL", "EXEC", "EXECUTE", "PERFORM"):
			effects.Unread = effects.Unread || after != "PG_NOTIFY"
		case after == "(" && c.definitions[t.ident(i)] != nil:
			effects.Unread = true
		}
	}
	return effects
}

// storesTime reports whether the statement at i only sets one column to the time, which is how a
// trigger of SQLite maintains it:
//
//	UPDATE orders SET updated_at = CURRENT_TIMESTAMP WHERE id = NEW.id
func (t *text) storesTime(i int) bool {
	isClock := oneOf(t.at(i+5).up, "CURRENT_TIMESTAMP", "NOW", "DATETIME", "STRFTIME", "UNIXEPOCH")
	if !t.is(i, "UPDATE") || !t.is(i+2, "SET") || !t.is(i+4, "=") || !isClock {
		return false
	}
	for j := i + 6; j < len(t.toks); j++ {
		switch {
		case t.is(j, "WHERE"):
			return true
		case t.is(j, "="), t.ident(j) == t.ident(i+3): // it sets another column, or builds on the old time
			return false
		}
	}
	return false
}
