package main

import (
	"encoding/json"
	"log"
	"os"

	"github.com/rogpeppe/go-internal/cache"
)

// cacheprog serves the directory named by its argument over the GOCACHEPROG protocol.
func cacheprog() {
	check := func(err error) {
		if err != nil {
			log.Fatal(err)
		}
	}
	store, err := cache.Open(os.Args[1])
	check(err)
	type response struct {
		ID, Size      int64
		KnownCommands []string
		Miss          bool
		OutputID      []byte
		DiskPath      string
	}
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	check(out.Encode(response{KnownCommands: []string{"get", "put"}}))
	for in.More() {
		var request struct {
			ID, BodySize int64
			Command      string
			ActionID     []byte
		}
		check(in.Decode(&request))
		var body []byte
		if request.BodySize > 0 {
			check(in.Decode(&body))
		}
		id := cache.ActionID(request.ActionID)
		if request.Command == "put" {
			check(store.PutBytes(id, body))
		}
		file, entry, err := store.GetFile(id)
		check(out.Encode(response{ID: request.ID, Miss: err != nil, OutputID: entry.OutputID[:], Size: entry.Size, DiskPath: file}))
	}
}
