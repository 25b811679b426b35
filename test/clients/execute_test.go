package main

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/test/servers"
)

var (
	pattern = flag.String("rows", "", "execute the rows whose names match this regular expression, instead of a sample")
	seed    = flag.Uint64("seed", 1, "the seed of the sample")
	atOnce  = flag.Int("at-once", 8, "how many rows run at the same time")
)

// asProgram is set in the environment of a test binary that is to run a row. That saves
// linking all the clients a second time.
const asProgram = "CLIENTS_AS_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		main()
		return
	}
	servers.SpeedUpBuilds()
	m.Run()
}

// TestExecute checks that the rows lose what the table says.
func TestExecute(t *testing.T) {
	t.Parallel()
	chosen := choose(t)
	shared := startServers(t, chosen)
	// The rows mostly wait, so more of them run at once than t.Parallel would allow.
	var running sync.WaitGroup
	slots := make(chan struct{}, *atOnce)
	for _, r := range chosen {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			t.Run(r.name(), func(t *testing.T) {
				for _, f := range []fault{failure, kill} {
					t.Run(string(f), func(t *testing.T) { execute(t, shared, r, f) })
				}
			})
		})
	}
	running.Wait()
}

// choose returns the rows that match -rows, or else one row of each package.
func choose(t *testing.T) []row {
	matches, err := regexp.Compile(*pattern)
	if err != nil {
		t.Fatal(err)
	}
	var chosen []row
	packages := map[string][]row{}
	for _, r := range rows {
		if _, cited := notExecuted[r.name()]; !cited && matches.MatchString(r.name()) {
			chosen = append(chosen, r)
			name, _, _ := strings.Cut(r.name(), ".")
			packages[name] = append(packages[name], r)
		}
	}
	if len(chosen) == 0 {
		t.Fatalf("no row that can be executed matches %q", *pattern)
	}
	if *pattern != "" {
		return chosen
	}
	random := rand.New(rand.NewPCG(*seed, 0))
	var sample []row
	for _, name := range slices.Sorted(maps.Keys(packages)) {
		sample = append(sample, packages[name][random.IntN(len(packages[name]))])
	}
	return sample
}

// execute runs a row under one fault.
//
// A loss needs the program to get as far as its acknowledgement while the fault lasts, and
// no signal tells that a program has done all it can. So a slow machine can hide a loss, but
// it cannot cause one. An expected loss that does not show is tried again with more patience.
func execute(t *testing.T, shared sharedServers, r row, f fault) {
	var lost []string
	var log string
	for _, patience := range []time.Duration{time.Second, 4 * time.Second, 20 * time.Second} {
		lost, log = try(t, shared, r, f, patience)
		if len(lost) > 0 || r.loses != f {
			break
		}
	}
	t.Logf("%s loses %d of %d after a %s", r.name(), len(lost), len(messages), f)
	// Whether a lossy row also loses under the other fault may depend on a race.
	switch {
	case r.loses == never && len(lost) > 0:
		t.Errorf("%v did not arrive, but the table says that nothing is lost\n%s", lost, log)
	case r.loses == f && len(lost) == 0:
		t.Errorf("all messages arrived, but the table says that one is lost\n%s", log)
	}
}

// sharedServers are the addresses of the servers that all runs use. Each run has its own
// kfake, NATS and pstest, which are cheap to start.
type sharedServers struct{ postgres, rabbitMQ, redis, moto string }

// startServers starts the servers that the rows need.
func startServers(t *testing.T, rows []row) sharedServers {
	start := func(server func(*testing.T) string, places ...place) string {
		needs := func(r row) bool { return slices.Contains(places, r.from) || slices.Contains(places, r.to) }
		if !slices.ContainsFunc(rows, needs) {
			return ""
		}
		address := server(t)
		if address == "" {
			t.Skip("a server is missing")
		}
		return address
	}
	postgres := func(t *testing.T) string { return servers.Postgres(t, fmt.Sprint("max_connections=", 20**atOnce)) }
	return sharedServers{
		postgres: start(postgres, table, outbox, requests, riverQueue),
		rabbitMQ: start(servers.RabbitMQ, amqpQueue, amqpGuarded, amqpCQRS),
		redis:    start(servers.Redis, redisStream, redisList, redisChannel, asynqQueue),
		moto:     start(servers.Moto, sqsQueue),
	}
}
