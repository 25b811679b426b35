package deliverytest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/engine"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file reads and writes golden files, and compares them with the final state of the
// fault-free run.

// recordVariable is the environment variable that makes tests write their golden files, instead of
// comparing their final state with the files.
const recordVariable = "DELIVERYTEST_RECORD"

// packageDir is the directory of the package under test, which holds the golden files below
// testdata. It is read at initialization, because some tests change the working directory later to
// find their migrations.
var packageDir, _ = os.Getwd()

var (
	// notInFileName matches each character of a test's name that is replaced by an underscore in
	// the name of the test's golden file.
	notInFileName = regexp.MustCompile(`[^\pL\pN/_-]`)
	// filesInUse has a key for the name of each golden file that a running test has claimed. It
	// detects two tests that would overwrite each other's file.
	filesInUse sync.Map
)

// claimGoldenFile returns the path of the golden file for t and the method of Service that t has
// called, relative to the package's directory, such as
// testdata/deliverytest/TestCredit.Messages.json. It reserves the path until t ends, and returns an
// error if the path is already reserved.
func claimGoldenFile(t *testing.T, method plan.Method) (string, error) {
	base := notInFileName.ReplaceAllString(t.Name(), "_") + "." + string(method) + ".json"
	name := filepath.Join("testdata", "deliverytest", base)
	if _, isTaken := filesInUse.LoadOrStore(name, true); isTaken {
		return "", fmt.Errorf("a second call of %s would have the same golden file; "+
			"put each into a subtest of its own", method)
	}
	t.Cleanup(func() { filesInUse.Delete(name) })
	return name, nil
}

// compareWithGoldenFile returns an error if the named golden file is missing, cannot be read, or
// differs from the final state of the fault-free run. If DELIVERYTEST_RECORD is set, it writes the
// file instead. note is a line for the test's log, or "".
func compareWithGoldenFile(out console, test *engine.Test, name string) (note string, err error) {
	final := test.FinalState()
	recorder := test.Recorder()
	golden, err := readGoldenFile(name)
	if isRecording() {
		if doubts := test.Doubts(); doubts != nil {
			out.announce("the fault-free run may have lost a message, so check " + name + ":\n" +
				strings.Join(doubts, "\nand "))
		}
		if masked := recorder.Masked(final); len(masked) > 0 {
			out.announce("these differ between runs and cannot be decoded, so " + name +
				" has a placeholder, and a change inside them passes: " + strings.Join(masked, ", "))
		}
		return record(out, test, name, golden)
	}
	command := fmt.Sprintf("%s=1 go test -run '%s'", recordVariable, runPattern(out.t))
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("the final state of the fault-free run is not recorded yet. "+
			"Check that it has each effect that you expect:\n%sThen write %s with: %s",
			recorder.Record(final).Encode(), name, command)
	} else if err != nil {
		return "", err
	}
	// A difference may come from a value that the test's Setup function generates, such as a random
	// ID in an initial row. Run Setup again to find such values, so that the next comparison
	// replaces them by placeholders.
	differences := recorder.Diff(golden, final)
	if len(differences) > 0 {
		if err := test.LearnSetup(); err != nil {
			return "", err
		}
		differences = recorder.Diff(golden, final)
	}
	if len(differences) > 0 {
		return "", fmt.Errorf("without any fault, the final state differs from %s: %s\n"+
			"If this is intended, record it again: %s", name, describeChanges(differences), command)
	}
	isUnknown := recorder.Unknown(golden)
	sources := final.Without(test.Ignores).Sources()
	added := slices.DeleteFunc(sources, func(s string) bool { return !isUnknown(s, "") })
	if len(added) > 0 {
		note = fmt.Sprintf("%s is older than these tables, and does not cover them: %s", name, strings.Join(added, ", "))
	}
	return note, nil
}

// record writes the final state of the fault-free run to the named golden file, and returns a note
// for the test's log. earlier is the present content of the file, or nil if the file is missing or
// cannot be read.
//
// If earlier already has the same values and fields, and no secret, record leaves the file alone. If
// the final state differs from earlier, record prints the differences, or returns an error without
// writing if the environment variable CI is set.
func record(out console, test *engine.Test, name string, earlier *state.GoldenFile) (note string, err error) {
	path := filepath.Join(packageDir, name)
	if err := errors.Join(test.LearnSetup(), os.MkdirAll(filepath.Dir(path), 0o777)); err != nil {
		return "", err
	}
	recorder := test.Recorder()
	file := recorder.Record(test.FinalState())
	var differences []state.Difference
	if earlier != nil {
		differences = recorder.Diff(earlier, test.FinalState())
	}
	isCI := !slices.Contains([]string{"", "0", "false"}, strings.ToLower(os.Getenv("CI")))
	switch {
	case len(differences) > 0 && isCI:
		return "", fmt.Errorf("the final state differs from %s, which is not overwritten while CI is set: %s",
			name, describeChanges(differences))
	case len(differences) > 0:
		// Print to standard output, because go test shows the log of a passing test only with -v.
		out.print("recording changes " + name + ": " + describeChanges(differences))
	case earlier != nil && earlier.HasSameFields(file) && recorder.IsFit(earlier):
		return "recorded " + name + ", without a change", nil
	}
	return "recorded " + name, os.WriteFile(path, file.Encode(), 0o666)
}

// describeChanges formats the differences between a golden file and a final state, one on each
// line. It adds a warning if a message key or an ID has changed, which can break deduplication and
// ordering.
func describeChanges(differences []state.Difference) string {
	var texts []string
	for _, d := range differences {
		texts = append(texts, d.Text)
	}
	text := strings.Join(texts, "\nand ")
	if slices.ContainsFunc(differences, state.Difference.IsIdentity) {
		text += "\nA key or an ID has changed. That is often a bug: " +
			"old and new messages no longer count as duplicates, or no longer stay in order"
	}
	return text
}

// readGoldenFile reads and decodes a golden file. name is relative to the directory of the package
// under test.
func readGoldenFile(name string) (*state.GoldenFile, error) {
	data, err := os.ReadFile(filepath.Join(packageDir, name))
	if err != nil {
		return nil, err
	}
	return state.Decode(name, data)
}

// hasGoldenMessages reports whether the named golden file holds a published message that the filter
// ignored does not leave out. It returns false while the file is being recorded again. It also
// returns false if the file cannot be read; compareWithGoldenFile reports that error later.
func hasGoldenMessages(name string, ignored state.Filter) bool {
	golden, err := readGoldenFile(name)
	return err == nil && !isRecording() && golden.HasMessages(ignored)
}

// isRecording reports whether the user has asked to write the golden files, by setting
// DELIVERYTEST_RECORD to a true value such as 1.
func isRecording() bool {
	isAsked, _ := strconv.ParseBool(os.Getenv(recordVariable))
	return isAsked
}
