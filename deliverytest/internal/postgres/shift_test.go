package postgres

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestShiftOfIntegers(t *testing.T) {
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
	const day = 24 * time.Hour
	now := time.Now()
	then, fixed := now.Add(-time.Hour), now.Add(time.Minute)
	stays := []int64{100, now.Add(-2 * day).Unix(), now.Add(8 * day).Unix(), fixed.Unix(), fixed.UnixMilli()}
	before := append([]int64{now.Unix(), now.UnixMilli(), now.UnixMicro(), now.UnixNano()}, stays...)
	want := append([]int64{then.Unix(), then.UnixMilli(), then.UnixMicro(), then.UnixNano()}, stays...)
	script := "CREATE TABLE t (place serial, key bigint UNIQUE, n bigint);"
	for _, n := range before {
		script += fmt.Sprintf("INSERT INTO t (key, n) VALUES (%d, %[1]d);", n)
	}
	if _, err := d.db.Exec(script); err != nil {
		t.Fatal(err)
	}
	if err := d.ShiftTimes(time.Hour, []time.Time{fixed}); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string][]int64{"key": before, "n": want} {
		if got, err := column[int64](d.db, "SELECT "+name+" FROM t ORDER BY place"); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s is %d, want %d: %v", name, got, want, err)
		}
	}
}
