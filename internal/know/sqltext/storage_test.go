package sqltext

import "testing"

func TestStorage(t *testing.T) {
	const create = "CREATE TABLE t (a int)"
	for _, c := range []struct {
		histories [][]string
		want      Storage
	}{
		{[][]string{{create}}, StorageDurable},
		{[][]string{{"CREATE UNLOGGED TABLE IF NOT EXISTS t (a int)"}}, StorageUnlogged},
		{[][]string{{"CREATE UNLOGGED TABLE t (a int)", "ALTER TABLE t SET LOGGED"}}, StorageDurable},
		{[][]string{{create, "CREATE UNLOGGED TABLE IF NOT EXISTS t (a int)"}}, StorageDurable},
		{[][]string{{create, "DROP TABLE t; CREATE UNLOGGED TABLE t (a int)"}}, StorageUnlogged},
		{[][]string{{create + " ENGINE=MEMORY"}}, StorageMemory},
		{[][]string{{create + " ENGINE=MEMORY", "ALTER TABLE t ENGINE InnoDB"}}, StorageDurable},
		{[][]string{{create}, {"ALTER TABLE t SET UNLOGGED"}}, StorageUnlogged},
		{[][]string{{create}, {"ALTER TABLE t ADD b int"}}, StorageDurable},
		{[][]string{{create}, {"CREATE UNLOGGED TABLE t (a int)"}}, StorageUnknown},
	} {
		if got := Schema(c.histories...)["t"].Storage; got != c.want {
			t.Errorf("%q: got %v, want %v", c.histories, got, c.want)
		}
	}
}
