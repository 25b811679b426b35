package sqltext

import (
	"slices"
	"strings"
)

// callsRoutine reports whether the statement whose verb is at i only runs a stored procedure,
// or a function that is not built in. It also returns the index after the name.
func (r *reader) callsRoutine(i int) (int, bool) {
	if r.st.Verb == VerbCall {
		_, _, end := r.qualified(i + 1)
		return end, r.st.Lock == LockNone
	}
	if r.st.Verb != VerbSelect || r.at(i).up != "SELECT" || len(r.st.Tables) > 0 {
		return 0, false
	}
	start := r.selectList(i).lo
	if from, ok := r.from[r.parent[i]]; ok {
		start = from + 1
	}
	_, name, end := r.qualified(start)
	isIdentifier := r.at(start).name() && !isReserved(r.at(start).up)
	return end, isIdentifier && r.at(end).up == "(" && !r.group(end).empty() && !isBuiltin(name)
}

// arguments returns the values in the parentheses at i. It returns nil if one is passed by name.
func (r *reader) arguments(i int) (list []Column) {
	if r.at(i).up != "(" {
		return nil
	}
	for _, item := range r.commas(r.group(i)) {
		if r.find(item, "=>", ":=") < item.hi {
			return nil
		}
		list = append(list, r.value(item, ""))
	}
	return list
}

// builtins lists the functions with arguments that programs commonly select without a table.
var builtins = strings.Fields(`set_config current_setting nextval setval currval last_insert_id
	get_lock release_lock is_free_lock is_used_lock sleep hashtext hashtextextended md5 crypt digest
	coalesce nullif greatest least cast convert concat count extract date_trunc date_add date_sub
	unnest generate_series string_to_array array_agg load_extension`)

func isBuiltin(name string) bool {
	family, _, _ := strings.Cut(name, "_")
	return slices.Contains([]string{"pg", "json", "jsonb", "to", "st", "has", "txid"}, family) || slices.Contains(builtins, name)
}
