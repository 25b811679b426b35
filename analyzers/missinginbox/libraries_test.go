package missinginbox_test

import (
	"fmt"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestUnlistedCode(t *testing.T) {
	const (
		schema = "const schema = `CREATE TABLE orders (id serial PRIMARY KEY, ref text); CREATE TABLE refunds (id serial PRIMARY KEY, ref text UNIQUE)`\n"
		models = "type Order struct{ ID int; Ref string }; type Refund struct{ ID int; Ref string }; var text func() string\n"
		none   = verdict.Code(0)
	)
	for name, test := range map[string]struct {
		body string
		want verdict.Code
	}{
		"fork inserts":                  {`return new(gorm.DB).Create(&Order{Ref: id}).Error`, verdict.Finding},
		"fork inserts a unique row":     {`return new(gorm.DB).Create(&Refund{Ref: id}).Error`, verdict.ConflictRequeued},
		"insert of a map":               {`return new(gorm.DB).Table("orders").Create(map[string]any{"ref": id}).Error`, verdict.Finding},
		"unique insert of a map":        {`return new(gorm.DB).Table("refunds").Create(map[string]any{"ref": id}).Error`, verdict.ConflictRequeued},
		"document with a new key":       {`_, _, err := new(firestore.CollectionRef).Add(nil, map[string]any{"ref": id}); return err`, verdict.Finding},
		"increment of a document":       {`_, err := new(firestore.DocumentRef).Update(nil, []firestore.Update{{Path: "total", Value: firestore.Increment(n)}}); return err`, verdict.Finding},
		"union with a list":             {`_, err := new(firestore.DocumentRef).Update(nil, []firestore.Update{{Path: "ids", Value: firestore.ArrayUnion(id)}}); return err`, verdict.ValueUnresolved},
		"inferred insert":               {`_, err := rowmap.Table("orders").Data(&Order{Ref: id}).Insert(); return err`, verdict.FindingByName},
		"inferred unique insert":        {`_, err := rowmap.Table("refunds").Insert(&Refund{Ref: id}); return err`, verdict.EffectInferred},
		"inferred increment":            {`_, err := rowmap.Table("orders").Where("ref", id).Increment("total", n); return err`, verdict.FindingByName},
		"inferred update is not proved": {`_, err := rowmap.Table("orders").Update(&Order{Ref: id}); return err`, verdict.EffectInferred},
		"insert that returns rows":      {`return rowmap.Table("").InsertInto("notes").Scan(&n)`, verdict.SchemaUnresolved},
		"inferred update operator":      {`return new(mgo.Collection).UpdateId(id, map[string]any{"$inc": map[string]int{"total": n}})`, verdict.FindingByName},
		"inferred read":                 {`return rowmap.Table("orders").Where("ref", id).Scan(new(Order))`, none},
		"unknown method of a store":     {`return rowmap.Table("orders").Compact()`, verdict.LibraryUnresolved},
		"SQL for an unknown method":     {`return rowmap.Table("").Must("UPDATE orders SET total = total + ? WHERE ref = ?", n, id)`, verdict.Finding},
		"unread command":                {`return new(shipper.Fleet).Dispatch(context.Background(), id)`, verdict.LibraryUnresolved},
		"unread lookup":                 {`return new(shipper.Fleet).GetRoute(context.Background(), id)`, none},
		"command of a service":          {`return new(remote.Chat).CreateNote(context.Background(), remote.Note{Text: id})`, none},
		"lookup in a service":           {`_, err := new(remote.Chat).Members(context.Background(), id); return err`, none},
		"untyped data over HTTP":        {`return new(remote.Shelf).Create(context.Background(), map[string]any{"ref": id})`, verdict.LibraryUnresolved},
		"client of entities":            {`return new(remote.Grid).Merge(context.Background(), []byte(id))`, verdict.LibraryUnresolved},
		"request with untyped data":     {`return new(remote.Creator).WithProperties(id).Do(context.Background())`, verdict.LibraryUnresolved},
		"verb of a store":               {`return new(remote.Index).Upsert(context.Background(), remote.Note{Text: id})`, verdict.LibraryUnresolved},
		"tracing":                       {`return new(tracing.Exporter).Dispatch(context.Background(), id)`, none},
		"unread query":                  {`return db.QueryRow(text(), id).Scan(&n)`, verdict.SQLUnresolved},
		"query that starts as a SELECT": {`return db.QueryRow("SELECT n FROM orders WHERE "+text(), id).Scan(&n)`, none},
		"counter that starts from a column": {`db.QueryRow("SELECT n FROM orders").Scan(&n)
			for i := n - 5; i < 9; i++ { db.Exec("UPDATE orders SET n = $1 WHERE ref = $2", i, id) }; return nil`, verdict.ReadModifyWrite},
	} {
		t.Run(name, func(t *testing.T) {
			src := schema + models + "func apply(id string, n int) error { " + test.body + " }" + receiver
			got := firstReason(t, src)
			if got.Code != test.want {
				t.Errorf("got %q (%v), want %q", got.Code, got, test.want)
			}
			if got.Code == verdict.LibraryUnresolved && (got.Symbol == "" || !got.Pos.IsValid()) {
				t.Errorf("the reason lacks the callee or its position: %+v", got)
			}
		})
	}
}

func TestKeyOfSavedDocument(t *testing.T) {
	const declarations = `type Note struct{ Text string }
var client *firestore.Client
var anyNote func() *firestore.DocumentRef
func notes() *firestore.CollectionRef { return client.Collection("notes") }
func note(id string) *firestore.DocumentRef { return notes().Doc(id) }
`
	for reference, want := range map[string]verdict.Code{
		`notes().Doc(id)`:       verdict.Idempotent,
		`notes().Doc("latest")`: verdict.Idempotent,
		`note(id)`:              verdict.Idempotent,
		`note(id).Collection("lines").Doc("first")`: verdict.Idempotent,

		`notes().NewDoc()`:                             verdict.ValueUnresolved,
		`notes().Doc(uuid.NewString())`:                verdict.ValueUnresolved,
		`note(id + uuid.NewString())`:                  verdict.ValueUnresolved,
		`anyNote()`:                                    verdict.ValueUnresolved,
		`note(id).Collection("lines").NewDoc()`:        verdict.ValueUnresolved,
		`notes().NewDoc().Collection("lines").Doc(id)`: verdict.ValueUnresolved,
	} {
		for _, body := range []string{
			`doc := ` + reference + `; _, err := doc.Set(nil, Note{id}); return err`,
			`return client.RunTransaction(nil, func(_ context.Context, tx *firestore.Transaction) error { return tx.Set(` + reference + `, Note{id}) })`,
		} {
			if got := firstReason(t, declarations+"func apply(id string, n int) error { "+body+" }"+receiver); got.Code != want {
				t.Errorf("%s: got %q (%v), want %q", body, got.Code, got, want)
			}
		}
	}
}

func TestKeyOfSavedEntry(t *testing.T) {
	const declarations = "var store *badger.DB\nvar next func() []byte\n"
	for entry, want := range map[string]verdict.Code{
		`badger.NewEntry([]byte(id), []byte(uuid.NewString()))`:             verdict.Idempotent,
		`badger.NewEntry([]byte(id), []byte(uuid.NewString())).WithMeta(1)`: verdict.Idempotent,
		`&badger.Entry{Key: []byte(id), Value: []byte(uuid.NewString())}`:   verdict.Idempotent,

		`badger.NewEntry(next(), []byte(id))`:                               verdict.ValueUnresolved,
		`badger.NewEntry([]byte(uuid.NewString()), []byte(id)).WithMeta(1)`: verdict.ValueUnresolved,
		`&badger.Entry{Key: next(), Value: []byte(id)}`:                     verdict.ValueUnresolved,
	} {
		body := "return store.Update(func(tx *badger.Txn) error { return tx.SetEntry(" + entry + ") })"
		if got := firstReason(t, declarations+"func apply(id string, n int) error { "+body+" }"+receiver); got.Code != want {
			t.Errorf("%s: got %q (%v), want %q", entry, got.Code, got, want)
		}
	}
}

func TestChangeOfLoadedRow(t *testing.T) {
	const (
		tag  = `o.Tags = append(o.Tags, "gold")`
		line = `o.Lines = append(o.Lines, Line{Kind: "fee"})`
	)
	for change, want := range map[string]verdict.Code{
		`if !Contains(o.Tags, "gold") {` + tag + `}`:        verdict.Idempotent,
		`if Contains(o.Tags, "gold") {` + tag + `}`:         verdict.ReadModifyWrite,
		`if !Contains(o.Tags, "vip") {` + tag + `}`:         verdict.ReadModifyWrite,
		`if !Contains(o.Tags, "vip") {` + tag + `};` + line: verdict.Finding,

		`for _, x := range o.Tags { if x == "gold" { return nil } };` + tag:       verdict.Idempotent,
		`for _, x := range o.Tags { if x != "gold" { return nil } };` + tag:       verdict.ReadModifyWrite,
		`for _, x := range o.Tags { if x == "" { return nil } };` + tag:           verdict.ReadModifyWrite,
		`for _, x := range o.Lines { if x.Kind == "fee" { return nil } };` + line: verdict.Idempotent,
		`for _, x := range o.Lines { if x.Note == "fee" { return nil } };` + line: verdict.ReadModifyWrite,

		`if !Contains(new(Cart).Tags, "gold") {` + tag + `}`: verdict.ReadModifyWrite,

		`o.Balance = int(float64(o.Balance+5) * 1.5)`: verdict.Finding,

		`o.Remarks += "x"; println(o.Remarks)`: verdict.ReadModifyWrite,
		`o.Remarks = o.Remarks + "," + id`:     verdict.ReadModifyWrite,
		`o.Log = o.Log + "," + id`:             verdict.ReadModifyWrite,
		`o.Remarks = id + o.Remarks`:           verdict.ReadModifyWrite,

		`found := false; for _, x := range o.Tags { if x == "gold" { found = true; break } }; if !found {` + tag + `}`: verdict.ReadModifyWrite,

		`for _, x := range o.Lines { if x.Kind == "fee" && x.Note == "" { return nil } };` + line: verdict.ReadModifyWrite,

		`if Index(o.Tags, "gold") < 0 {` + tag + `}`:     verdict.ReadModifyWrite,
		`for _, x := range o.Tags { println(x) };` + tag: verdict.Finding,

		`o.Balance = lo.Sum([]int{o.Balance, 5})`:                                                verdict.Finding,
		`o.Balance = lo.Reduce([]int{5}, func(sum, x, _ int) int { return sum + x }, o.Balance)`: verdict.Finding,

		`for range n { b := o.Balance; if id == "" { b = 0 }; o.Balance = b + 1 }`: verdict.Finding,

		`o = &Cart{Balance: 1}; new(gorm.DB).First(o, id); o.Balance++`: verdict.ReadModifyWrite,
		`o = &Cart{ID: o.ID, Balance: o.Balance}; o.Balance++`:          verdict.ReadModifyWrite,
		`o.Balance = Index(nil, id); o.Balance += n`:                    verdict.Idempotent,
		`o.Balance += 2; o.Balance += n`:                                verdict.Finding,
		`o.Balance = 1; o.Balance++`:                                    verdict.Idempotent,
	} {
		src := `type Line struct{ Kind, Note string }
type Audit struct{ Log string }
type Cart struct{ Audit; ID, Balance int; Remarks string; Tags []string; Lines []Line "gorm:\"serializer:json\"" }
func Contains([]string, string) bool
func Index([]string, string) int
func save(o *Cart) error { return new(gorm.DB).Save(o).Error }
func apply(id string, n int) error { o := &Cart{}; new(gorm.DB).First(o, id); ` + change + `; return save(o) }`
		if got := firstReason(t, src+receiver); got.Code != want {
			t.Errorf("%s: got %v, want %v", change, got, want)
		}
	}
}

func TestModelWithoutMigrations(t *testing.T) {
	for tags, want := range map[[2]string]verdict.Code{
		{"primaryKey", ""}:             verdict.Finding,
		{"primaryKey", "unique_index"}: verdict.ValueUnresolved,
		{"primaryKey", "unique"}:       verdict.ConflictRequeued,
		{"", ""}:                       verdict.SchemaUnresolved,
	} {
		src := fmt.Sprintf("type Order struct{ ID int `gorm:%q`; Ref string `gorm:%q` }\n", tags[0], tags[1]) +
			"func apply(id string, n int) error { return new(gorm.DB).Create(&Order{Ref: id}).Error }" + receiver
		pass := check.NewPass(missinginbox.Name, enginetest.Build(t, src).Result)
		missinginbox.Run(pass)
		if got := pass.Results()[0].Reasons[0]; got.Code != want {
			t.Errorf("tags %q: got %q, want %q", tags, got.Code, want)
		}
	}
}

func TestNameBasedKey(t *testing.T) {
	const src = `package p
import ("database/sql"; "github.com/google/uuid")
var db *sql.DB
var fixed, drawn = uuid.MustParse("6ba7b812-9dad-11d1-80b4-00c04fd430c8"), uuid.New()

//deliverylint:handler ack=return on-error=redeliver message=0
func Apply(id []byte) error {
	_, err := db.Exec("INSERT INTO orders (id) VALUES ($1) ON CONFLICT (id) DO NOTHING", uuid.NewSHA1(%s, id))
	return err
}`
	for space, wantSafe := range map[string]bool{"uuid.NameSpaceOID": true, "fixed": true, "drawn": false, "uuid.New()": false} {
		pass := check.NewPass(missinginbox.Name, enginetest.BuildModule(t, "", map[string]string{"p": fmt.Sprintf(src, space)}))
		missinginbox.Run(pass)
		if got := pass.Results(); len(got) != 1 || (got[0].Verdict == verdict.Safe) != wantSafe {
			t.Errorf("%s: got %v", space, got)
		}
	}
}

func TestMapWithModel(t *testing.T) {
	for _, test := range []struct {
		tag, entries string
		want         verdict.Code
	}{
		{"", `"ID": time.Now(), "OrderRef": id`, verdict.Finding},
		{"", `"id": id`, verdict.ConflictRequeued},
		{"unique", `"ID": time.Now(), "order_ref": id`, verdict.ConflictRequeued},
		{"unique;column:code", `"ID": time.Now(), "code": id`, verdict.SchemaUnresolved},
	} {
		src := fmt.Sprintf("type Order struct{ ID string `gorm:%q`; OrderRef string `gorm:%q` }\n", "primaryKey", test.tag) +
			"func apply(id string, n int) error {" +
			"return new(gorm.DB).Model(&Order{}).Create(map[string]any{" + test.entries + "}).Error }"
		if got := firstReason(t, src+receiver); got.Code != test.want {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}

func TestWriteInSiblingModule(t *testing.T) {
	prog := enginetest.Build(t, `
type rows struct{}
func (rows) add(id string) error { _, err := db.Exec("UPDATE u SET n = n + 1 WHERE id = $1", id); return err }
func count(id string) error { return rows{}.add(id) }
func apply(id string, n int) error { return count(id) }`+receiver)
	prog.Func("(p.rows).add").Sibling, prog.Func("p.count").Sibling = true, true
	pass := check.NewPass(missinginbox.Name, prog.Result)
	missinginbox.Run(pass)
	if got := pass.Results(); len(got) != 1 || got[0].Function != "apply" || got[0].Verdict != verdict.Unsafe {
		t.Errorf("got %+v, want one finding in apply", got)
	}
}

// firstReason returns the first reason of the first site in src, or none if it has no site.
func firstReason(t *testing.T, src string) verdict.Reason {
	pass := check.NewPass(missinginbox.Name, enginetest.Build(t, src).Result)
	missinginbox.Run(pass)
	if results := pass.Results(); len(results) > 0 {
		return results[0].Reasons[0]
	}
	return verdict.Reason{}
}
