package cache

import (
	"crypto/sha256"
	"io"
	"os"
	"regexp"
	"sync"
)

// ToolID identifies the running executable. Unlike a version number, it
// distinguishes development builds.
var ToolID = sync.OnceValues(func() ([]byte, error) {
	name, err := os.Executable()
	if err != nil {
		return nil, err
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return hashExecutable(f)
})

// headSize is how much of an executable the go command searches for its build ID.
const headSize = 32 << 10

// buildID matches the four hashes, of inputs and contents, that the go command writes into an
// ELF note or at the start of the code. Other build systems may write a constant, or nothing.
var buildID = regexp.MustCompile(`(Go\x00\x00|Go build ID: ")([\w-]{20}/){3}[\w-]{20}`)

// hashExecutable hashes only the head of an executable if that holds a build ID, which
// covers the rest. Hashing all of it can take as long as analyzing a small module.
func hashExecutable(r io.Reader) ([]byte, error) {
	head, err := io.ReadAll(io.LimitReader(r, headSize))
	if err != nil {
		return nil, err
	}
	h := sha256.New()
	h.Write(head)
	if !buildID.Match(head) {
		_, err = io.Copy(h, r)
	}
	return h.Sum(nil), err
}
