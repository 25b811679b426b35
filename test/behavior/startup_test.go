package behavior

import (
	"database/sql"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestRelayStart runs fixed programs whose outbox already has a row when they start. A relay that
// started too early would use a nil publisher or pool, and one that started too late would send nothing.
func TestRelayStart(t *testing.T) {
	postgres, bin := servers.Postgres(t), t.TempDir()
	dir := copyModule(t, filepath.Join("testdata", "startup"), "example.com/services")
	remaining := command(t, dir, 1, linter(t), "-fix", "-unsafe-fixes", "-full", "./...")
	for _, program := range []string{"cleared", "spawned", "fallback", "tolerant", "inprocess", "copied", "late"} {
		if !strings.Contains(remaining, filepath.Join(program, "main.go")) {
			t.Errorf("%s must keep its finding:\n%s", program, remaining)
		}
	}
	for _, program := range []string{"field", "pool", "global", "passed", "opened", "served", "closure", "degraded"} {
		t.Run(program, func(t *testing.T) {
			if strings.Contains(remaining, filepath.Join(program, "main.go")) {
				t.Fatalf("no fix:\n%s", remaining)
			}
			command(t, dir, 0, "go", "build", "-ldflags=-s -w", "-o", bin, "./"+program)
			db, url := newSchema(t, postgres, readMigrations(t, dir))
			js, natsURL := startJetStream(t)
			stream, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "shop", Subjects: []string{"shop.>"}, Storage: jetstream.MemoryStorage})
			check(t, err)
			for _, order := range []string{"a", "b"} {
				// The row of the first run is pending again, as after a crash before its mark.
				_, err := db.Exec("UPDATE outbox SET published_at = NULL")
				check(t, err)
				cmd := exec.CommandContext(t.Context(), filepath.Join(bin, program))
				cmd.Env = []string{"DATABASE=" + url, "NATS=" + natsURL, "ORDER=" + order}
				if out, err := cmd.CombinedOutput(); err != nil || len(out) > 0 { // a relay logs its failures
					t.Fatalf("order %s: %v\n%.1000s", order, err, out)
				}
			}
			if program == "degraded" {
				checkOutageKeepsRows(t, filepath.Join(bin, program), db, url)
			}
			info, err := stream.Info(t.Context())
			check(t, err)
			if info.State.Msgs != 3 {
				t.Errorf("sent %d messages, want that of a twice and that of b", info.State.Msgs)
			}
		})
	}
}

// checkOutageKeepsRows starts a program without its broker, while two rows are waiting. They must go on waiting.
func checkOutageKeepsRows(t *testing.T, program string, db *sql.DB, url string) {
	_, err := db.Exec("UPDATE outbox SET published_at = NULL")
	check(t, err)
	cmd := exec.CommandContext(t.Context(), program)
	cmd.Env = []string{"DATABASE=" + url, "ORDER=c"}
	out, err := cmd.CombinedOutput()
	check(t, err)
	var waiting int
	check(t, db.QueryRow("SELECT count(*) FROM outbox WHERE published_at IS NULL AND parked_at IS NULL").Scan(&waiting))
	if waiting != 3 {
		t.Errorf("%d rows are waiting, want the two old ones and that of c\n%.1000s", waiting, out)
	}
}
