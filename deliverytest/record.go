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
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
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

// claimFile returns the name of the recorded file for a question of t, relative to its package.
func claimFile(t *testing.T, q plan.Question) (string, error) {
	name := filepath.Join("testdata", "deliverytest", notInFileName.ReplaceAllString(t.Name(), "_")+"."+string(q)+".json")
	if _, isTaken := filesInUse.LoadOrStore(name, true); isTaken {
		return "", fmt.Errorf("a second call of %s would have the same recorded file; put each into a subtest of its own", q)
	}
	t.Cleanup(func() { filesInUse.Delete(name) })
	return name, nil
}

// compareWithFile returns an error unless the file has the undisturbed result. If the environment asks for it, it writes the file.
func compareWithFile(t *testing.T, test *engine.Test, name string) (note string, err error) {
	path, final, record := filepath.Join(packageDir, name), test.Result(), test.Record
	if isRecording() {
		if err := errors.Join(test.LearnSetup(), os.MkdirAll(filepath.Dir(path), 0o777)); err != nil {
			return "", err
		}
		return "recorded " + name, os.WriteFile(path, record(final).Encode(), 0o666)
	}
	command := fmt.Sprintf("%s=1 go test -run '%s'", recordVariable, pattern(t))
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("the undisturbed result is not recorded yet. Check that it has each effect that you expect:\n%sThen write %s with: %s",
			record(final).Encode(), name, command)
	} else if err != nil {
		return "", err
	}
	recorded, err := result.Decode(name, data)
	if err != nil {
		return "", err
	}
	isUnknown := recorded.Unknown()
	known := final.Without(isUnknown)
	differences := recorded.Diff(record(known), test.Ignores)
	if len(differences) > 0 {
		if err := test.LearnSetup(); err != nil {
			return "", err
		}
		differences = recorded.Diff(record(known), test.Ignores)
	}
	if len(differences) == 0 {
		if added := slices.DeleteFunc(final.Without(test.Ignores).Sources(), func(s string) bool { return !isUnknown(s, "") }); len(added) > 0 {
			note = fmt.Sprintf("%s is older than these tables, and does not cover them: %s", name, strings.Join(added, ", "))
		}
		return note, nil
	}
	var texts []string
	for _, d := range differences {
		texts = append(texts, d.Text)
	}
	return "", fmt.Errorf("with nothing disturbed, the result is not that in %s: %s\nIf this is intended, record it again: %s",
		name, strings.Join(texts, "\nand "), command)
}

// hasRecordedMessages reports whether the named file shows a publish. Its errors are reported later.
func hasRecordedMessages(name string, ignored result.Filter) bool {
	data, err := os.ReadFile(filepath.Join(packageDir, name))
	if err != nil || isRecording() {
		return false
	}
	recorded, err := result.Decode(name, data)
	return err == nil && recorded.HasMessages(ignored)
}

func isRecording() bool {
	isAsked, _ := strconv.ParseBool(os.Getenv(recordVariable))
	return isAsked
}
