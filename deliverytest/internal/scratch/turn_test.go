//go:build unix

package scratch

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

func TestTurns(t *testing.T) {
	dir := t.TempDir()
	end, hasWaited := TakeTurn(dir, time.Hour)
	if hasWaited || !isLocked(dir) {
		t.Fatalf("the first caller has waited (%v), or has no lock", hasWaited)
	}
	endImpatient, hasWaited := TakeTurn(dir, 0)
	endImpatient()
	if !hasWaited || !isLocked(dir) {
		t.Fatalf("a caller without patience has not waited (%v), or has ended the turn of another", hasWaited)
	}
	time.AfterFunc(50*time.Millisecond, end)
	endNext, _ := TakeTurn(dir, time.Hour)
	end()
	if !isLocked(dir) {
		t.Error("the next caller has no lock")
	}
	endNext()
	if isLocked(dir) {
		t.Error("the lock outlasts the turn")
	}
}

func TestTurnWithoutDirectory(t *testing.T) {
	end, hasWaited := TakeTurn(filepath.Join(t.TempDir(), "missing"), time.Hour)
	end()
	if hasWaited {
		t.Error("the caller has waited")
	}
}

func TestTurnOfKilledProcess(t *testing.T) {
	const variable = "SCRATCH_TURN"
	if dir := os.Getenv(variable); dir != "" {
		end, _ := TakeTurn(dir, time.Hour)
		defer end()
		os.Stdout.WriteString("!")
		time.Sleep(time.Minute)
		return
	}
	dir := t.TempDir()
	holder := exec.Command(os.Args[0], "-test.run=^TestTurnOfKilledProcess$")
	holder.Env = append(holder.Environ(), variable+"="+dir)
	output, err := holder.StdoutPipe()
	if err == nil {
		err = holder.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	_, err = output.Read(make([]byte, 1))
	wasLocked := isLocked(dir)
	holder.Process.Kill()
	holder.Wait()
	end, hasWaited := TakeTurn(dir, 0)
	end()
	if err != nil || !wasLocked || hasWaited {
		t.Errorf("got the error %v; locked before the kill: %v; after it: %v", err, wasLocked, hasWaited)
	}
}
