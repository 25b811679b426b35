package publishoutsidetx_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analysistest"
	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

var load = analysistest.Once(publishoutsidetx.Name)

func TestPublishOutsideTx(t *testing.T) { load(t).Run(t) }

func TestSlowWithoutEvaluator(t *testing.T) { load(t).WithoutEvaluator(t) }

// TestFixes: what is offered builds, and the finding is gone.
func TestFixes(t *testing.T) { load(t).Fixes(t) }

// TestWording: every message is one sentence in the words of the design.
func TestWording(t *testing.T) { load(t).Wording(t) }

// TestSlowSameBytes: the order of maps and goroutines doesn't show.
func TestSlowSameBytes(t *testing.T) { load(t).SameBytes(t, 3) }

func TestSlowFixesWithCRLF(t *testing.T) { load(t).FixesWithCRLF(t) }

// A plan shows sarama's publisher also for a send on the channel of an AsyncProducer.
func TestBrokerClient(t *testing.T) {
	cases, err := analysistest.Load(publishoutsidetx.Name)
	if err != nil {
		t.Fatal(err)
	}
	found, err := cases.Findings()
	found = slices.DeleteFunc(found, func(f finding.Finding) bool { return !strings.HasSuffix(f.Pos.Filename, "sqlx_sarama.go") })
	if err != nil || len(found) < 2 {
		t.Fatalf("got %d findings and error %v", len(found), err)
	}
	for _, f := range found {
		if f.BrokerClient != "github.com/IBM/sarama" {
			t.Errorf("%v: got client %q, want sarama", f.Pos, f.BrokerClient)
		}
	}
}

// A plan leads to a test for a stream of Redis, but not for a list.
func TestRedisStream(t *testing.T) {
	cases, err := analysistest.Load(publishoutsidetx.Name)
	if err != nil {
		t.Fatal(err)
	}
	found, err := cases.Findings()
	found = slices.DeleteFunc(found, func(f finding.Finding) bool {
		return filepath.Base(f.Pos.Filename) != "jobs.go" || !strings.Contains(f.BrokerClient, "go-redis")
	})
	if err != nil || len(found) != 2 {
		t.Fatalf("got %d findings and error %v", len(found), err)
	}
	if xadd, lpush := found[0], found[1]; !xadd.IsOnRedisStream || lpush.IsOnRedisStream {
		t.Errorf("got %t for XAdd, and %t for LPush", xadd.IsOnRedisStream, lpush.IsOnRedisStream)
	}
}
