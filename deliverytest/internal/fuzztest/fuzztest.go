// Package fuzztest gives a native Go fuzz test a quick, repeatable run under plain "go test".
//
// Without the -fuzz flag, Go runs a fuzz target on its seed inputs only. [Run] also runs the target
// on a few thousand mutations of the seeds, which are the same on every run:
//
//	func FuzzSplit(f *testing.F) {
//		seeds := []string{"SELECT 1; SELECT 2", "SELECT 'a;b'"}
//		fuzztest.Run(f, seeds, func(t *testing.T, script string) {
//			if got := strings.Join(split(script), ";"); got != script {
//				t.Errorf("the statements add up to %q", got)
//			}
//		})
//	}
//
// Only test files may import this package.
package fuzztest

import (
	"flag"
	"math/rand"
	"regexp"
	"testing"
)

const (
	// mutations is the number of mutated inputs that Run tries.
	mutations = 3000

	// maxEdits is the largest number of edits that are applied to a seed input to make one mutated
	// input.
	maxEdits = 4
)

// Run registers target as the fuzz target of f, with the given seed inputs. It calls f.Fuzz, so a
// fuzz test calls Run once, as its last statement. The target may take a string or a []byte.
//
// Under plain "go test", Run also calls target with a fixed series of mutations of the seeds. The
// mutations share the subtest of the first seed, so they add nothing to the test's output. Run
// stops at the first mutation for which target fails or panics, and logs that input. To discard an
// input, target must return, since t.Skip would skip all remaining mutations too.
//
// Under "go test -fuzz", Go's fuzzer makes the mutations, and Run adds none.
func Run[Input string | []byte](f *testing.F, seeds []string, target func(t *testing.T, input Input)) {
	f.Helper()
	RunN(f, mutations, seeds, target)
}

// RunN is like [Run], but tries n mutations under plain "go test". It keeps a slow target quick.
func RunN[Input string | []byte](f *testing.F, n int, seeds []string, target func(t *testing.T, input Input)) {
	f.Helper()
	if len(seeds) == 0 {
		f.Fatal("fuzztest.Run needs at least one seed")
	}
	for _, seed := range seeds {
		f.Add(Input(seed))
	}
	fuzzing := flag.Lookup("test.fuzz").Value.String() != ""
	f.Fuzz(func(t *testing.T, input Input) {
		target(t, input)
		if !fuzzing && t.Name() == f.Name()+"/seed#0" {
			tryMutations(t, n, seeds, func(input string) { target(t, Input(input)) })
		}
	})
}

// A reporter is the part of *testing.T that tryMutations uses.
type reporter interface {
	Failed() bool
	Errorf(format string, args ...any)
}

// tryMutations calls try with n mutations of the seeds, or until t has failed, and reports the input
// that made t fail.
func tryMutations(t reporter, n int, seeds []string, try func(input string)) {
	m := newMutator(seeds)
	for i := 0; i < n && !t.Failed(); i++ {
		tryInput(t, m.next(), try)
	}
}

// tryInput calls try with input, and reports the input if try fails t, panics, or ends the
// goroutine as t.Fatal does.
func tryInput(t reporter, input string, try func(input string)) {
	returned := false
	defer func() {
		if !returned || t.Failed() {
			t.Errorf("the fuzz target did not pass on the mutated input %q", input)
		}
	}()
	try(input)
	returned = true
}

// tokenPattern matches a word, a number, a CRLF line ending or any other single character.
var tokenPattern = regexp.MustCompile(`(?s)\w+|\r\n|.`)

// edgeValues are bytes and numbers that often expose a missing check of a length or an encoding.
var edgeValues = []string{
	"\x00", "\x7f", "\x80", "\xff", "\xff\xff\xff\xff", "\x7f\xff\xff\xff", "é", "\n",
	"0", "-1", "2147483647", "9223372036854775807",
}

// A mutator produces a deterministic series of inputs by editing seed inputs at random.
type mutator struct {
	// random is a generator with a fixed seed.
	random *rand.Rand

	// seeds are the inputs that the mutator edits.
	seeds []string

	// tokens are the strings that the mutator inserts: the tokens of all seeds, and edgeValues.
	tokens []string
}

// newMutator returns a mutator for seeds, which must not be empty.
func newMutator(seeds []string) *mutator {
	m := &mutator{random: rand.New(rand.NewSource(1)), seeds: seeds}
	for _, seed := range seeds {
		m.tokens = append(m.tokens, tokenPattern.FindAllString(seed, -1)...)
	}
	m.tokens = append(m.tokens, edgeValues...)
	return m
}

// next returns the next mutated input: a random seed after 1 to maxEdits edits.
func (m *mutator) next() string {
	input := m.pick(m.seeds)
	for range 1 + m.random.Intn(maxEdits) {
		input = m.edit(input)
	}
	return input
}

// pick returns a random element of list.
func (m *mutator) pick(list []string) string {
	return list[m.random.Intn(len(list))]
}

// edit returns input with one random edit at a random position.
func (m *mutator) edit(input string) string {
	at := m.random.Intn(len(input) + 1)
	head, tail := input[:at], input[at:]
	span := min(len(tail), 1+m.random.Intn(8))
	switch m.random.Intn(7) {
	case 0: // Truncate the input.
		return head
	case 1: // Splice the start of the input to the end of a seed.
		other := m.pick(m.seeds)
		return head + other[m.random.Intn(len(other)+1):]
	case 2: // Flip one bit.
		if tail == "" {
			return input
		}
		return head + string([]byte{tail[0] ^ 1<<m.random.Intn(8)}) + tail[1:]
	case 3: // Delete a few bytes.
		return head + tail[span:]
	case 4: // Repeat a few bytes.
		return head + tail[:span] + tail
	case 5: // Overwrite bytes with a token, which keeps the offsets of a binary format intact.
		token := m.pick(m.tokens)
		return head + token + tail[min(len(tail), len(token)):]
	default: // Insert a token.
		return head + m.pick(m.tokens) + tail
	}
}
