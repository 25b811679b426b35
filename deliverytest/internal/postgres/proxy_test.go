package postgres

import (
	"errors"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
	"github.com/deliverylint/deliverylint/deliverytest/internal/step/steptest"
)

func TestProxy(t *testing.T) {
	if testing.Short() {
		t.Skip("it needs a server")
	}
	product := New()
	err := steptest.TestProxy(&product.Product, steptest.Probe{
		Write: func(c step.Client, addr string) error {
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
		Count: func(c step.Client, _ string) (int, error) {
			rows, err := c.(*proxy).Rows()
			return len(rows["t"]), err
		},
	})
	if err := errors.Join(err, product.Close()); err != nil {
		t.Error(err)
	}
}
