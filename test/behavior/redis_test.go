package behavior

import (
	"fmt"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestRedisFixes runs services that publish to Redis, or keep their records of messages there.
func TestRedisFixes(t *testing.T) {
	postgres, address := servers.Postgres(t, "fsync=off"), servers.Redis(t)
	if postgres == "" || address == "" {
		t.Skip("PostgreSQL or Redis is not installed")
	}
	rdb := redis.NewClient(&redis.Options{Addr: address})
	defer rdb.Close()
	s := buildSuite(t, "redis")
	for _, service := range []string{"queued", "changed"} {
		s.checkFix(t, service, declined)
	}
	ddl := readMigrations(t, s.dir)
	run := func(t *testing.T, program, service, url, ids string) {
		log := startService(t, program, service, "DATABASE="+url, "REDIS="+address, "IDS="+ids)
		eventually(t, "IDs handled", true, func() bool { return strings.Contains(readFile(t, log), "done") })
	}
	messages := func() string { // the read of the other type fails, and adds nothing
		list := rdb.LRange(t.Context(), "orders", 0, -1).Val()
		for _, entry := range rdb.XRange(t.Context(), "orders", "-", "+").Val() {
			list = append(list, fmt.Sprint(entry.Values))
		}
		return strings.Join(list, " ")
	}

	for service, sent := range map[string]string{
		"stream":  "map[cents:9007199254740993 id:a] map[cents:9007199254740993 id:b]",
		"list":    "a b",
		"wrapped": "map[id:a] map[id:b]",
		"helper":  "map[id:a] map[id:b]",
	} {
		s.checkFix(t, service, unsafe)
		for _, test := range []struct {
			name, program, want string
			outage              bool
		}{
			{"no fault/before", s.before, sent, false},
			{"no fault/after", s.after, sent, false},
			{"outage/before", s.before, "", true},
			{"outage/after", s.after, sent, true},
		} {
			t.Run(service+"/"+test.name, func(t *testing.T) {
				db, url := newSchema(t, postgres, ddl)
				check(t, rdb.FlushDB(t.Context()).Err())
				if test.outage { // Redis refuses writes if it has no memory left
					check(t, rdb.ConfigSet(t.Context(), "maxmemory", "1").Err())
				}
				run(t, test.program, service, url, "a a b") // the second order fails
				if test.outage && test.program == s.after {
					eventually(t, "a refused send", "true", func() string { return queryValue(t, db, "SELECT max(attempts) > 0 FROM outbox") })
				}
				check(t, rdb.ConfigSet(t.Context(), "maxmemory", "0").Err())
				eventually(t, "unsent rows", "0", func() string { return queryValue(t, db, "SELECT count(*) - count(published_at) FROM outbox") })
				got := produced{queryValue(t, db, "SELECT string_agg(id, ' ' ORDER BY id) FROM orders"), messages()}
				if want := (produced{"a b", test.want}); got != want {
					t.Errorf("got %+v, want %+v", got, want)
				}
			})
		}
	}

	s.checkFix(t, "cache", unsafe)
	s.checkFix(t, "entry", declined) // two streams may have an entry with the same ID
	for _, test := range []struct{ name, program, afterLoss string }{{"before", s.before, "4"}, {"after", s.after, "2"}} {
		t.Run("cache/"+test.name, func(t *testing.T) {
			db, url := newSchema(t, postgres, ddl)
			for _, want := range []string{"2", test.afterLoss} {
				check(t, rdb.FlushDB(t.Context()).Err())
				run(t, test.program, "cache", url, "1 1 2")
				if got := queryValue(t, db, "SELECT balance FROM accounts"); got != want {
					t.Errorf("the balance is %s, want %s", got, want)
				}
			}
		})
	}
}

// TestRedisOrder checks that a command is not stored if a later one would overtake it.
func TestRedisOrder(t *testing.T) {
	dir := copyModule(t, "testdata/overtaken", "example.com/overtaken")
	diff, notes := outputs(t, dir, 1, linter(t), "-fix", "-unsafe-fixes", "-diff", "./...")
	if diff != "" || !strings.Contains(notes, "could overtake") {
		t.Errorf("want no fix because of the order, got:\n%s%s", notes, diff)
	}
}
