package postgres

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

func TestProxy(t *testing.T) {
	if testing.Short() {
		t.Skip("it needs a server")
	}
	backend := New()
	err := optest.TestProxy(&backend.Backend, optest.Probe{
		Write: func(c op.Client, addr string) error {
			db, err := connect(urlOf(c, addr))
			if err != nil {
				return err
			}
			defer db.Close()
			if _, err := c.(*proxy).db.Exec("CREATE TABLE t (n int)"); err != nil {
				return err
			}
			_, err = db.Exec("INSERT INTO t VALUES ($1)", 1)
			return err
		},
		Count: func(c op.Client, _ string) (int, error) {
			rows, err := c.(*proxy).Rows()
			return len(rows["t"]), err
		},
		Supports: []op.Verdict{op.Hold, op.Down},
		Errors:   map[op.Verdict]string{op.Fail: op.InjectedFailure},
	})
	if err := errors.Join(err, backend.Close()); err != nil {
		t.Error(err)
	}
}

// TestIsBlockedBesideOtherRuns checks that a race need not wait for the connections with which other
// runs create and drop their databases.
func TestIsBlockedBesideOtherRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("it needs a server")
	}
	backend := New()
	opened, err := backend.Open()
	if err != nil {
		t.Fatal(err)
	}
	d := opened.(*database)
	defer func() {
		if err := errors.Join(d.Close(), backend.Close()); err != nil {
			t.Error(err)
		}
	}()
	admin := d.server.admin
	for admin.Stats().InUse < admin.Stats().MaxOpenConnections {
		conn, err := admin.Conn(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
	}
	answered := make(chan error, 1)
	go func() {
		_, err := (&session{proxy: &proxy{database: d}}).IsBlocked()
		answered <- err
	}()
	select {
	case err := <-answered:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(2 * time.Minute):
		t.Error("the question waits for a connection of other runs")
	}
}
