package assignstate_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// A value that is fetched by a key from the message is current however late the message is.
func TestFetchedValues(t *testing.T) {
	for body, want := range map[string]int{
		`s := got`:  0,
		`s := host`: 1,
		`s := "up"; if got == "gone" { s = "down" }`:  0,
		`s := "up"; if host == "gone" { s = "down" }`: 1,
	} {
		p := enginetest.Build(t, `
func Consume() {
	in, _ := ch.Consume("changed", "", false, false, false, false, nil)
	for m := range in { refresh(m.MessageId, string(m.Body)); m.Ack(false) }
}
func refresh(id, host string) {
	got, _ := net.LookupCNAME(host); println(got); `+body+`
	db.Exec("UPDATE domains SET status = $2 WHERE id = $1", id, s)
}`)
		if got := assignstate.Check(p.Result, nil); len(got) != want {
			t.Errorf("%s: got %v, want %d findings", body, got, want)
		}
	}
}

// A transform merges its operand into the stored field, and overwrites nothing.
func TestFieldTransforms(t *testing.T) {
	for value, want := range map[string]int{
		`v`:                                  1,
		`firestore.ArrayUnion(v)`:            0,
		`firestore.Increment(v)`:             0,
		`firestore.FieldTransformMaximum(v)`: 0,
		`firestore.ArrayUnion(v)}, {Path: "status", Value: v`: 1,
	} {
		p := enginetest.Build(t, `
func Consume() {
	in, _ := ch.Consume("changed", "", false, false, false, false, nil)
	for m := range in { keep(string(m.Body)); m.Ack(false) }
}
func keep(v string) { new(firestore.DocumentRef).Update(nil, []firestore.Update{{Path: "parts", Value: `+value+`}}) }`)
		if got := assignstate.Check(p.Result, nil); len(got) != want {
			t.Errorf("%s: got %v, want %d findings", value, got, want)
		}
	}
}
