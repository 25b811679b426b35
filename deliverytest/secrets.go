package deliverytest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file collects the secrets of a test from the places in which users keep them.

// addSecretsOfTest adds the secrets in the test's environment, which also has the addresses of the
// user's own servers, and in the .env files of the working directory, of the test's directory, and
// of each directory above that up to the root of the module.
func addSecretsOfTest(secrets *state.Secrets) {
	secrets.AddEnv(os.Environ())
	addEnvFiles(secrets, ".")
	addEnvFiles(secrets, packageDir)
	for _, dir := range parentsInModule(packageDir) {
		addEnvFiles(secrets, dir)
	}
}

// parentsInModule returns the directories above dir that belong to its Go module, if it has one.
func parentsInModule(dir string) (parents []string) {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return parents
		}
		parents = append(parents, filepath.Dir(dir))
	}
	return nil
}

// addSecretsOfProgram adds the secrets in the settings of a program, and in the .env files of its
// working directory and its main package.
func addSecretsOfProgram(secrets *state.Secrets, program Program) {
	secrets.AddEnv(program.Env)
	secrets.AddArgs(slices.Concat(program.Args, program.BuildFlags))
	for _, address := range program.Routes {
		secrets.AddSetting("", address)
	}
	addEnvFiles(secrets, program.Dir)
	addEnvFiles(secrets, program.Path)
}

// addEnvFiles adds the secrets in the files of dir that are named like .env, .env.local or test.env.
// It passes over a directory or a file that it cannot read, since the service cannot read it either.
func addEnvFiles(secrets *state.Secrets, dir string) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".env") && !strings.HasSuffix(e.Name(), ".env") {
			continue
		}
		// A password manager may put a named pipe there, whose reader would wait.
		path := filepath.Join(dir, e.Name())
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			content, _ := os.ReadFile(path)
			secrets.AddEnvFile(string(content))
		}
	}
}
