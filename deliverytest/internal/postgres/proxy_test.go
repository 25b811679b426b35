package postgres

import (
	"errors"
	"testing"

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
