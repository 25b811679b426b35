package lower

import (
	"cmp"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// entityOf describes the struct passed to an ORM. It returns nil if its keys cannot be
// derived from the type.
func (q *queryReader) entityOf(links []link, op catalog.Op) *ir.Entity {
	e := links[0].entry
	x := entityArg(e, links[0].call)
	if m, ok := model(links); ok && x == nil && op == catalog.Insert { // NewInsert().Model(&x).Exec(ctx)
		x = m.SSA
	}
	if e.Library == catalog.SQLBoilerModels && op == catalog.Insert {
		x, _ = ssax.ReceiverAndArgs(links[0].call)
	}
	if x == nil {
		return nil
	}
	if op == catalog.Insert {
		x = q.concrete(defs.Local(x))
	}
	entity := q.describeEntity(x, e, op)
	if m, ok := model(links); ok && entity != nil && op == catalog.Insert && hasNamedEntries(ssax.Unbox(x).Type()) {
		adoptKeys(entity, q.describeEntity(m.SSA, e, op))
	}
	for _, l := range inCatalog(links) {
		if entity != nil && l.entry.IsIn(catalog.TableSetters) {
			table := q.knownText(l.arg(0))
			entity.Table = cmp.Or(table[strings.LastIndexByte(table, '.')+1:], entity.Table)
		}
	}
	return entity
}

// adoptKeys gives row, a map, the keys that its model declares, as in Model(&Order{}).Create(values).
// The map may name fields or columns, so a model in which these differ is not used.
func adoptKeys(row, model *ir.Entity) {
	isRenamed := func(c ir.EntityColumn) bool { return !catalog.SameName(c.Field, c.Column) }
	if model != nil && model.Declared && !slices.ContainsFunc(model.Columns, isRenamed) {
		*row = *model
		row.Columns = nil // it remains a map
	}
}

// concrete returns the only definition of v if its type hides that of the value, and otherwise v. It may be nil.
func (q *queryReader) concrete(v defs.Value) ssa.Value {
	if v.SSA == nil || !types.IsInterface(ssax.Unbox(v.SSA).Type()) {
		return v.SSA
	}
	r := q.tracer.Trace(v)
	q.needsCaller = q.needsCaller || r.Unbound
	if len(r.Defs) != 1 || r.Defs[0].Shared {
		return v.SSA
	}
	return r.Defs[0].SSA
}

// describeEntity is like entityOf for the value x, which the library of e stores.
func (q *queryReader) describeEntity(x ssa.Value, e *catalog.Entry, op catalog.Op) *ir.Entity {
	tag, isMap := e.StructTag(), hasNamedEntries(ssax.Unbox(x).Type())
	if e.GeneratesKey() {
		return &ir.Entity{Document: true}
	}
	if tag == "" && !e.MapsByConvention() {
		return q.entityFromKeyMethod(e.Library, x)
	}
	t := entityType(x)
	if isMap && (e.Inferred || tag != "bson" && op == catalog.Insert) {
		return &ir.Entity{Primary: []string{"id"}, Document: e.Documents} // its keys are the columns
	}
	if isMap && op == catalog.Insert {
		return &ir.Entity{Document: true, Primary: []string{"_id"}, Keys: [][]string{{"_id"}}}
	}
	if t == nil {
		return nil
	}
	r := entityReader{tag: tagIn(t, e), isGorm1: e.ReadsGorm1Tags(), out: &ir.Entity{}, named: map[string][]string{}}
	r.read(t)
	r.out.Declared = r.primary != nil
	table := cmp.Or(r.table, q.tableNameOf(ssax.ElementType(ssax.Unbox(x).Type())))
	r.out.Table = table[strings.LastIndexByte(table, '.')+1:]
	if r.primary == nil && r.id != "" && (e.MapsByConvention() || e.TakesIDAsKey(r.id, r.columnOf(r.id))) {
		r.primary = []string{r.id}
	}
	if r.primary != nil {
		r.out.Keys, r.out.Primary = append(r.out.Keys, r.primary), r.primary
	}
	r.out.Document = tag == "bson" || e.Documents
	for _, name := range r.order {
		r.out.Keys = append(r.out.Keys, r.named[name])
	}
	if len(r.out.Keys) == 0 && !(op == catalog.Insert && q.isPlainStruct(ssax.Unbox(x).Type())) {
		return nil
	}
	return r.out
}

// tableNameOf returns the constant that the TableName method of t returns, or "".
func (q *queryReader) tableNameOf(t types.Type) (name string) {
	if result := ssax.SoleResult(ssax.DeclaredMethod(q.fn.Prog, t, catalog.TableNameMethod)); result != nil {
		name, _ = q.constant(defs.InAnyCall(result))
	}
	return name
}

// entityArg returns the entity that c is given, or nil. The only element of a variadic
// argument stands for the list.
func entityArg(e *catalog.Entry, c *ssa.CallCommon) ssa.Value {
	x := argAt(c, e.Entity)
	switch list, listed := ssax.VariadicArgs(x); {
	case len(list) == 1 && (e.Inferred || e.StructTag() != ""):
		return list[0]
	case len(list) == 0 && listed && e.Inferred: // an earlier call of the chain has it
		return nil
	}
	return x
}

// tagIn returns the key that most tags of t have, among those that the library of e may read.
func tagIn(t *types.Struct, e *catalog.Entry) string {
	best, most := e.StructTag(), 0
	for _, key := range e.StructTags() {
		tagged := 0
		for i := range t.NumFields() {
			if _, ok := reflect.StructTag(t.Tag(i)).Lookup(key); ok {
				tagged++
			}
		}
		if tagged > most {
			best, most = key, tagged
		}
	}
	return best
}

// hasNamedEntries reports whether t is a map or a list of pairs, or a slice of those.
func hasNamedEntries(t types.Type) bool {
	t = typeutil.Dereference(t)
	if list, ok := t.Underlying().(*types.Slice); ok && !isPairList(t) {
		t = list.Elem()
	}
	return ssax.IsMap(t) || isPairList(t)
}

// isAssociation reports whether GORM stores a field of type t, with the given tag, in another table.
func isAssociation(t types.Type, tag string) bool {
	row := ssax.ElementType(t)
	isColumn := strings.Contains(tag, "serializer") || strings.Contains(tag, "type:") || ssax.HasMember(t, "Value")
	return !isColumn && ssax.StructOf(row) != nil && ssax.HasMember(row, "ID")
}

// isPlainStruct reports whether t is a struct of the analyzed code, or holds such structs,
// whose tags determine its document.
func (q *queryReader) isPlainStruct(t types.Type) bool {
	return q.types.isRecord(t) && q.fn.Prog.MethodSets.MethodSet(t).Lookup(nil, "MarshalBSON") == nil
}

// entityType returns the struct type behind any pointers, slices and interface
// conversion, or nil.
func entityType(v ssa.Value) *types.Struct {
	s, _ := ssax.ElementType(ssax.Unbox(v).Type()).Underlying().(*types.Struct)
	return s
}

type entityReader struct {
	tag     string
	isGorm1 bool
	out     *ir.Entity
	table   string
	primary []string
	id      string // the field that is the primary key by convention, if any
	named   map[string][]string
	order   []string
}

func (r *entityReader) read(t *types.Struct) {
	for i := range t.NumFields() {
		f := t.Field(i)
		tag := reflect.StructTag(t.Tag(i)).Get(r.tag)
		if catalog.IsNeverInserted(tag) && r.tag != "xorm" { // whose arrows point the other way
			r.out.NotInserted = append(r.out.NotInserted, f.Name())
		}
		if tag == "-" {
			continue
		}
		r.table = cmp.Or(r.table, catalog.TableInTag(f.Name(), tag))
		// BSON nests an embedded struct unless its tag says otherwise.
		isFlat := f.Embedded() && r.tag != "bson" ||
			strings.Contains(tag, "embedded") || strings.Contains(tag, "inline")
		if s, ok := f.Type().Underlying().(*types.Struct); ok && isFlat {
			r.read(s)
			continue
		}
		if column, _, _ := strings.Cut(tag, ","); strings.EqualFold(f.Name(), "ID") && r.id == "" || catalog.DocumentKeys.Has(column) {
			r.id = f.Name()
		}
		r.out.Columns = append(r.out.Columns, ir.EntityColumn{Column: f.Name(), Field: f.Name()})
		_, isPointer := f.Type().(*types.Pointer)
		if (isPointer || isNullable(f.Type())) && r.tag != "bson" && !strings.Contains(tag, "default") {
			r.out.Nullable = append(r.out.Nullable, f.Name())
		}
		switch r.tag {
		case "gorm":
			r.parseGormTag(f.Name(), tag)
			if isAssociation(f.Type(), tag) {
				r.out.Associations = append(r.out.Associations, f.Name())
			}
		case "bson":
			name, _, _ := strings.Cut(tag, ",")
			r.out.BSONNames = append(r.out.BSONNames, cmp.Or(name, strings.ToLower(f.Name())))
			if name == "_id" {
				r.primary = []string{f.Name()}
			}
		default:
			r.parseWordTag(f.Name(), tag)
			column := catalog.ColumnInTag(reflect.StructTag(t.Tag(i)))
			if column != "" && !catalog.SameName(column, f.Name()) {
				r.out.Columns = append(r.out.Columns, ir.EntityColumn{Column: column, Field: f.Name()})
			}
		}
	}
}

// columnOf returns the column that a tag gives to a field, or else the field's name.
func (r *entityReader) columnOf(field string) (column string) {
	for _, c := range r.out.Columns {
		if c.Field == field {
			column = c.Column
		}
	}
	return column
}

// parseGormTag handles primaryKey, unique, uniqueIndex[:name], index:name,unique
// and column:name.
func (r *entityReader) parseGormTag(field, tag string) {
	for _, part := range strings.Split(tag, ";") {
		key, value, _ := strings.Cut(strings.TrimSpace(part), ":")
		name, options, _ := strings.Cut(value, ",")
		switch k := strings.ToLower(key); {
		case k == "primarykey" || k == "primary_key":
			r.primary = append(r.primary, field)
		case k == "unique":
			r.out.Keys = append(r.out.Keys, []string{field})
		case k == "unique_index" && !r.isGorm1: // the index exists only if the table is older than the move to GORM 2
			r.addUnique(name, field)
			r.out.Unreliable = append(r.out.Unreliable, field)
		case k == "uniqueindex" || k == "unique_index" || k == "index" && strings.Contains(strings.ToLower(options), "unique"):
			r.addUnique(name, field)
			// An index that tests for null only leaves out deleted rows, or those without a key.
			_, where, ok := strings.Cut(strings.ToLower(options), "where:")
			if ok && !strings.HasSuffix(where, " null") {
				r.out.Unreliable = append(r.out.Unreliable, field)
			}
		case k == "column":
			r.out.Columns = append(r.out.Columns, ir.EntityColumn{Column: value, Field: field})
		}
	}
}

// parseWordTag handles tags such as bun's "id,pk,unique" and xorm's "pk autoincr
// unique(name)".
func (r *entityReader) parseWordTag(field, tag string) {
	for _, w := range strings.FieldsFunc(tag, func(c rune) bool { return c == ',' || c == ' ' || c == ';' }) {
		switch w := strings.ToLower(w); {
		case w == "pk" || w == "primary" || w == "primarykey":
			r.primary = append(r.primary, field)
		case w == "nullzero":
			r.out.Nullable = append(r.out.Nullable, field)
		case w == "unique":
			r.out.Keys = append(r.out.Keys, []string{field})
		case strings.HasPrefix(w, "unique:") || strings.HasPrefix(w, "unique("):
			r.addUnique(strings.Trim(w[len("unique"):], ":()"), field)
		}
	}
}

// addUnique adds field to the named unique index, or to an index of its own if name
// is empty.
func (r *entityReader) addUnique(name, field string) {
	if name == "" {
		r.out.Keys = append(r.out.Keys, []string{field})
		return
	}
	if r.named[name] == nil {
		r.order = append(r.order, name)
	}
	r.named[name] = append(r.named[name], field)
}

// keyMethod returns the method by which items of a library compute their key, and
// the key fields of its result.
func keyMethod(library string) (method string, key []string) {
	if library == "ddb" {
		return "DDBKeys", []string{"PK", "SK"}
	}
	return "", nil
}

// entityFromKeyMethod derives the key of x from its key method. It returns nil if
// the concrete type is unknown.
func (q *queryReader) entityFromKeyMethod(library string, x ssa.Value) *ir.Entity {
	method, key := keyMethod(library)
	m, ok := x.(*ssa.MakeInterface)
	if !ok || method == "" {
		return nil
	}
	fields := keyFields(ssax.DeclaredMethod(q.fn.Prog, m.X.Type(), method), key)
	if len(fields) == 0 {
		return nil
	}
	return &ir.Entity{Keys: [][]string{fields}, Primary: fields, Document: true, Put: true}
}

// keyFields returns the receiver fields from which fn computes the key.
func keyFields(fn *ssa.Function, key []string) []string {
	if fn == nil || len(fn.Params) == 0 {
		return nil
	}
	var fields []string
	collect := func(v ssa.Value) defs.Edges {
		name, owner := ssax.LoadedField(v)
		if defs.Find(owner, defs.Assignments, func(v ssa.Value) bool { return v == fn.Params[0] }) == nil {
			return defs.AllEdges &^ defs.Writers
		}
		fields = append(fields, name)
		return 0
	}
	for s := range ssax.Instrs[*ssa.Store](fn) {
		if a, ok := s.Addr.(*ssa.FieldAddr); ok && slices.Contains(key, ssax.FieldName(a.X.Type(), a.Field)) {
			defs.Slice(collect, s.Val)
		}
	}
	slices.Sort(fields)
	return slices.Compact(fields)
}

// taggedName returns the name that the tag with the given key gives to field i of s, without its options.
func taggedName(s *types.Struct, i int, key string) string {
	name, _, _ := strings.Cut(reflect.StructTag(s.Tag(i)).Get(key), ",")
	return name
}

// tagOf returns the tag of a field of the struct t.
func tagOf(t types.Type, field string) reflect.StructTag {
	s := ssax.StructOf(t)
	for i := 0; s != nil && i < s.NumFields(); i++ {
		if s.Field(i).Name() == field {
			return reflect.StructTag(s.Tag(i))
		}
	}
	return ""
}
