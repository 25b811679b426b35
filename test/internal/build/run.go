package build

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// A Module is a Go module within a checkout.
type Module struct {
	Checkout string // folder of the checkout; its base name identifies saved results
	Path     string // folder of the module, relative to Checkout
}

// Name returns the folder of m relative to the parent of its checkout.
func (m Module) Name() string { return filepath.Join(filepath.Base(m.Checkout), m.Path) }

// Command returns a command that runs in m. Without a workspace or vendor folder it may
// update go.mod and go.sum, which many public repositories need in order to load.
func (m Module) Command(args ...string) *exec.Cmd {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = filepath.Join(m.Checkout, m.Path)
	cmd.Env = append(cmd.Environ(), "DELIVERYLINT_CACHE=off")
	if !exists(filepath.Join(m.Checkout, "go.work")) && !exists(filepath.Join(cmd.Dir, "vendor", "modules.txt")) {
		cmd.Env = append(cmd.Env, "GOWORK=off", "GOFLAGS="+os.Getenv("GOFLAGS")+" -mod=mod")
	}
	return cmd
}

// A Command is a way to run deliverylint on all packages of a module.
type Command int

// The commands.
const (
	Lint Command = iota // prints a [Report]
	Handlers
	Effects
	Vet
	Survey // is like Lint, with the statistics on standard error and a time limit
)

func (c Command) String() string {
	return [...]string{"lint", "handlers", "effects", "vet", "survey"}[c]
}

func (b *Build) args(c Command) []string {
	switch c {
	case Handlers:
		return []string{b.binary, "handlers", "-f", "json", "./..."}
	case Effects:
		return []string{b.binary, "effects", "./..."}
	case Survey:
		return []string{b.binary, "-stats", "-sites", "-timeout", "5m", "-f", "json", "./..."}
	case Vet:
		return []string{"go", "vet", "-vettool=" + b.binary, "./..."}
	}
	if b.hasSites {
		return []string{b.binary, "-sites", "-f", "json", "./..."}
	}
	return []string{b.binary, "-f", "json", "./..."}
}

// A Result is the saved outcome of a command.
type Result struct {
	Inputs string        // digest of the binary and the checkout
	CPU    time.Duration // user and system time, including child processes
	Output string        // standard error for Vet, otherwise standard output
	Stderr string        // for Survey
	Exit   int
}

// ErrNotSaved means that a folder of saved results lacks the requested one.
var ErrNotSaved = errors.New("no saved result")

// Run returns the result of c on m, reusing the saved one if it is up to date.
// Findings and packages that fail to load are part of a result. A run that
// fails without a report is an error and is not saved.
func (b *Build) Run(m Module, c Command) (Result, error) {
	file := filepath.Join(b.results, m.Name(), c.String()+".json")
	saved, err := readResult(file)
	if !b.CanRun() {
		return saved, err
	}
	inputs, err := b.inputs(m)
	if err != nil || inputs == saved.Inputs {
		return saved, err
	}
	result, err := b.execute(m, c)
	if err != nil {
		return Result{}, err
	}
	// The run may have updated go.mod.
	if result.Inputs, err = b.inputs(m); err != nil {
		return Result{}, err
	}
	return result, writeResult(file, result)
}

var vetDiagnostic = regexp.MustCompile(`\.go:\d+:\d+: `)

func (b *Build) execute(m Module, c Command) (Result, error) {
	// Keep downloads out of the CPU time. The run itself reports their failure.
	_ = m.Command("go", "list", "-e", "./...").Run()

	var out, stderr strings.Builder
	cmd := m.Command(b.args(c)...)
	cmd.Stdout, cmd.Stderr = &out, &stderr
	err := cmd.Run()
	output := out.String()
	if c == Vet && vetDiagnostic.MatchString(stderr.String()) {
		output = stderr.String()
	}
	state := cmd.ProcessState
	switch {
	case err == nil:
	case c == Survey && state != nil: // a crash or timeout is what a survey looks for
	case output == "" || !state.Exited():
		return Result{}, fmt.Errorf("%s: %w\n%s", cmd, err, &stderr)
	}
	result := Result{CPU: state.UserTime() + state.SystemTime(), Output: output, Exit: state.ExitCode()}
	if c == Survey {
		result.Stderr = stderr.String()
	}
	return result, nil
}

// inputs returns a digest of the binary and of the name, size and modification
// time of each file in m's checkout.
func (b *Build) inputs(m Module) (string, error) {
	h := sha256.New()
	err := fs.WalkDir(os.DirFS(m.Checkout), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", m.Checkout, err)
		case d.IsDir() && d.Name() == ".git":
			return fs.SkipDir
		case d.IsDir():
			return nil
		}
		info, err := d.Info()
		if err == nil {
			fmt.Fprintln(h, name, info.Size(), info.ModTime().UnixNano())
		}
		return err
	})
	return fmt.Sprintf("%s-%.8x", b.digest, h.Sum(nil)), err
}

func readResult(file string) (Result, error) {
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return Result{}, ErrNotSaved
	} else if err != nil {
		return Result{}, err
	}
	var r Result
	if err := json.Unmarshal(data, &r); err != nil {
		return Result{}, fmt.Errorf("%s: %w", file, err)
	}
	return r, nil
}

func writeResult(file string, r Result) error {
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
		return err
	}
	return os.WriteFile(file, data, 0o666)
}
