package assignstate

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// Without a broker in sight, a function counts if it looks like a handler in a module without a database.
func TestHandlersOfMemory(t *testing.T) {
	const (
		types    = "type Parcel struct{ Status string }; type ScanEvent struct{ Status string }\n"
		handle   = "func HandleScan(p *Parcel, e ScanEvent) { p.Status = e.Status }\n"
		database = `func Purge() { db.Exec("DELETE FROM scans") }`
	)
	for src, want := range map[string]int{
		handle:            1,
		handle + database: 0,
		"//deliverylint:handler\n" + handle + database:                   1,
		"func Apply(p *Parcel, e ScanEvent) { p.Status = e.Status }":     0,
		"func HandleScan(p Parcel, e ScanEvent) { p.Status = e.Status }": 0,
		"func HandleScan(e *ScanEvent) { e.Status = e.Status[1:] }":      0,
	} {
		if got := Check(enginetest.BuildModule(t, "", map[string]string{"p": "package p\nimport `database/sql`\nvar db *sql.DB\n" + types + src}), nil); len(got) != want {
			t.Errorf("%s: got %v, want %d findings", src, got, want)
		}
	}
}
