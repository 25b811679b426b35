package sqltext

// A Bypass says whether a row that fails a comparison can match by another operand of an OR.
type Bypass uint8

// The bypasses, narrowest first.
const (
	// NoBypass means that each alternative restricts the same column, as in v < $1 OR v IS NULL.
	NoBypass Bypass = iota
	// SomeRows means that an alternative admits rows for a reason of its own, as in OR deleted.
	SomeRows
	// AnyChange means that an alternative only asks for a different value, as in OR name <> $2.
	AnyChange
)

// Or returns the comparisons of all operands of a disjunction in order, each with its Bypass.
// An operand without comparisons is one that was not understood.
func Or(operands [][]Column) (out []Column) {
	if len(operands) == 1 {
		return append(out, operands[0]...)
	}
	// Counting the kinds of operand avoids comparing each with all the others.
	d := disjunction{columns: map[string]operandCounts{}}
	for _, operand := range operands {
		d.count(operand, 1)
	}
	for _, operand := range operands {
		d.count(operand, -1)
		out = d.appendOperand(out, operand)
		d.count(operand, 1)
	}
	return out
}

// A disjunction counts the operands of an OR.
type disjunction struct {
	operands, changes int
	columns           map[string]operandCounts
}

// operandCounts counts the operands that compare one column.
type operandCounts struct {
	all int
	// These have no other comparison. A change is an inequality to the new value.
	less, unequal, changes int
}

func (d *disjunction) count(operand []Column, step int) {
	d.operands += step
	seen := map[string]bool{}
	for _, c := range operand {
		n := d.columns[c.Name]
		if !seen[c.Name] {
			seen[c.Name], n.all = true, n.all+step
		}
		switch {
		case len(operand) > 1:
		case c.Op == "<":
			n.less += step
		case c.Op == "<>":
			n.unequal += step
			if c.From == FromParam || c.From == FromExcluded {
				n.changes, d.changes = n.changes+step, d.changes+step
			}
		}
		d.columns[c.Name] = n
	}
}

// appendOperand appends the comparisons of an operand whose alternatives are in d.
func (d *disjunction) appendOperand(out, operand []Column) []Column {
	// An operand is not bypassed by one whose tie it breaks, as in a < $1 OR a = $1 AND b < $2.
	ties, allTies := map[string]int{}, 0
	for _, c := range operand {
		if c.Op == "=" && ties[c.Name] == 0 {
			ties[c.Name] = d.columns[c.Name].less
			allTies += ties[c.Name]
		}
	}
	for _, c := range operand {
		same, changes := d.columns[c.Name], d.changes
		switch {
		case c.From == FromNull: // it is c that widens the others on its column
			changes -= same.changes
			c.OrNull = true
		case c.Op == "<>": // no value equals both
			changes += same.unequal
		}
		if changes > 0 {
			c.Bypass = AnyChange
		} else if d.operands > same.all+allTies-ties[c.Name] {
			c.Bypass = max(c.Bypass, SomeRows)
		}
		out = append(out, c)
	}
	return out
}
