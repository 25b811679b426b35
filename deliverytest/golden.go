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

// This file compares the undisturbed result with the recorded one.

const recordVariable = "DELIVERYTEST_RECORD"

// packageDir is read before a test can change the directory, as some do to find their migrations.
var packageDir, _ = os.Getwd()

var (
	notInFileName = regexp.MustCompile(`[^\pL\pN/_-]`)
	// filesInUse holds the names of the files of the running tests.
	filesInUse sync.Map
)

// claimGoldenFile returns the name of the recorded file for a question of t, relative to its package.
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

// compareWithGoldenFile returns an error unless the file has the undisturbed result. If the environment asks for it, it writes the file.
func compareWithGoldenFile(t *testing.T, test *engine.Test, name string) (note string, err error) {
	final := test.FinalState()
	recorder := test.Recorder()
	golden, err := readGoldenFile(name)
	if isRecording() {
		return record(test, name, golden)
	}
	command := fmt.Sprintf("%s=1 go test -run '%s'", recordVariable, runPattern(t))
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("the final state of the fault-free run is not recorded yet. "+
			"Check that it has each effect that you expect:\n%sThen write %s with: %s",
			recorder.Record(final).Encode(), name, command)
	} else if err != nil {
		return "", err
	}
	if len(recorder.Diff(golden, final)) > 0 {
		if err := test.LearnSetup(); err != nil {
			return "", err
		}
	}
	if differences := recorder.Diff(golden, final); len(differences) > 0 {
		return "", fmt.Errorf("without any fault, the final state differs from %s: %s\n"+
			"If this is intended, record it again: %s", name, describeChanges(differences), command)
	}
	isUnknown := golden.Unknown()
	sources := final.Without(test.Ignores).Sources()
	added := slices.DeleteFunc(sources, func(s string) bool { return !isUnknown(s, "") })
	if len(added) > 0 {
		note = fmt.Sprintf("%s is older than these tables, and does not cover them: %s", name, strings.Join(added, ", "))
	}
	return note, nil
}

// record writes the file, unless earlier says the same. That is nil if there is none that can be read.
func record(test *engine.Test, name string, earlier *state.GoldenFile) (note string, err error) {
	path := filepath.Join(packageDir, name)
	if err := errors.Join(test.LearnSetup(), os.MkdirAll(filepath.Dir(path), 0o777)); err != nil {
		return "", err
	}
	file := test.Recorder().Record(test.FinalState())
	var differences []state.Difference
	if earlier != nil {
		differences = test.Recorder().Diff(earlier, test.FinalState())
	}
	isCI := !slices.Contains([]string{"", "0", "false"}, strings.ToLower(os.Getenv("CI")))
	switch {
	case len(differences) > 0 && isCI:
		return "", fmt.Errorf("the final state differs from %s, which is not overwritten while CI is set: %s",
			name, describeChanges(differences))
	case len(differences) > 0: // the log of a test that passes shows only with -v
		fmt.Printf("recording changes %s: %s\n", name, describeChanges(differences))
	case earlier != nil && earlier.HasSameFields(file):
		return "recorded " + name + ", without a change", nil
	}
	return "recorded " + name, os.WriteFile(path, file.Encode(), 0o666)
}

// describeChanges lists the differences from a recorded file.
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

func readGoldenFile(name string) (*state.GoldenFile, error) {
	data, err := os.ReadFile(filepath.Join(packageDir, name))
	if err != nil {
		return nil, err
	}
	return state.Decode(name, data)
}

// hasGoldenMessages reports whether the named file shows a publish. Its errors are reported later.
func hasGoldenMessages(name string, ignored state.Filter) bool {
	golden, err := readGoldenFile(name)
	return err == nil && !isRecording() && golden.HasMessages(ignored)
}

func isRecording() bool {
	isAsked, _ := strconv.ParseBool(os.Getenv(recordVariable))
	return isAsked
}
