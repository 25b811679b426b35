package assignstate

import (
	"maps"
	"path"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestSlowBalancerOfOtherProgram checks that the producer's balancer decides, wherever in the module it is.
func TestSlowBalancerOfOtherProgram(t *testing.T) {
	const producer = `package main; import ("context"; "os"; "github.com/segmentio/kafka-go")
		func main() {
			w := &kafka.Writer{Topic: "NAME", Balancer: &kafka.BALANCER{}}
			w.WriteMessages(context.TODO(), kafka.Message{Key: []byte(os.Args[1]), Value: []byte(os.Args[2])})
		}`
	const consumer = `package main; import ("context"; "database/sql"; "github.com/segmentio/kafka-go")
		var db *sql.DB
		func main() {
			r := kafka.NewReader(kafka.ReaderConfig{Topic: "NAME", GroupID: "shop"})
			for {
				m, _ := r.FetchMessage(context.TODO())
				db.Exec("UPDATE NAME_products SET price = $2 WHERE sku = $1", m.Key, m.Value)
			}
		}`
	want := map[string]verdict.Verdict{"rates": verdict.Safe, "prices": verdict.Unsafe, "events": verdict.Unknown}
	files := map[string]string{}
	for name, balancer := range map[string]string{"rates": "Hash", "prices": "LeastBytes", "events": "LeastBytes"} {
		fill := strings.NewReplacer("NAME", name, "BALANCER", balancer).Replace
		files[name], files["send"+name] = fill(consumer), fill(producer)
	}
	pass := check.NewPass(Name, enginetest.BuildModule(t, "", files))
	Run(pass)
	got := map[string]verdict.Verdict{}
	for _, r := range pass.Results() {
		got[path.Base(r.Package)] = r.Verdict
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
