package publishoutsidetx

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestOnePieceOfWork(t *testing.T) {
	const decls = factDeclarations + `
func tidy() error { _, err := db.Exec("DELETE FROM orders WHERE expired"); return err }
var names []string
var requests chan string
`
	for name, src := range map[string]string{
		"batch or polling loop": `func Do() { tidy(); tell() }
func tell() { for <<range names~>> { send("x") } }`,
		"retry or polling loop": `func Do() { tidy(); tell() }
func tell() { for { if send("x") <<==~!=>> nil { return } } }`,
		"loop about the written row": `func Do(id string) { <<note(id)~tidy()>>; tell(<<id~"x">>) }
func tell(id string) { for { <-requests; send(id) } }`,
		"tests of one value": `func Do(id, answer, other string) {
	if answer == "" { answer = other + "!" }
	if answer == "no" { if note(id) != nil { return } }
	if <<other~answer>> == "later" { send(id) }
}`,
	} {
		enginetest.Fact(t, name, factSettings, decls+src, Name, Run)
	}
}
