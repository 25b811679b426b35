package sqltext

import "slices"

// A Storage says whether the rows of a table survive a crash of its server.
type Storage uint8

// The kinds of storage.
const (
	StorageUnknown Storage = iota
	StorageDurable
	StorageUnlogged // PostgreSQL empties the table after a crash
	StorageMemory   // MySQL empties it at each restart
)

// IsVolatile reports whether a crash is known to empty the table.
func (s Storage) IsVolatile() bool { return s > StorageDurable }

func (s Storage) String() string {
	return [...]string{"unknown", "durable", "unlogged", "in memory"}[s]
}

// Keyword returns the word of SQL that selects a volatile storage.
func (s Storage) Keyword() string {
	return [...]string{StorageUnlogged: "unlogged", StorageMemory: "engine"}[s]
}

// storageOf returns the storage of a table, given its definition in each history. One that only alters the
// table is taken to run last. It is unknown if they disagree otherwise, as when tests have a schema of their own.
func storageOf(defs []*tableDef) Storage {
	var created, altered []Storage
	for _, def := range defs {
		if def.created {
			created = append(created, def.storage)
		} else if def.storage != StorageUnknown {
			altered = append(altered, def.storage)
		}
	}
	if len(altered) == 0 {
		altered = created
	}
	if altered = slices.Compact(altered); len(altered) == 1 {
		return altered[0]
	}
	return StorageUnknown
}
