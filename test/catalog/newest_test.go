package catalog

import (
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

var newest = flag.Bool("newest", false, "load the newest version of each library, instead of the one in go.mod")

func TestMain(m *testing.M) {
	flag.Parse()
	if *newest {
		dir, err := os.MkdirTemp("", "newest")
		if err != nil {
			log.Fatal(err)
		}
		defer os.RemoveAll(dir)
		if err := useNewest(dir); err != nil {
			log.Panic(err)
		}
	}
	m.Run()
}

// useNewest makes the go command use a copy of go.mod in dir, which requires the newest version
// of each library. A new major version is another module, which the catalog must list first.
func useNewest(dir string) error {
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o666); err != nil {
			return err
		}
	}
	os.Setenv("GOWORK", "off")
	os.Setenv("GOFLAGS", fmt.Sprintf("%s -mod=mod %q", os.Getenv("GOFLAGS"), "-modfile="+filepath.Join(dir, "go.mod")))

	c, err := catalog.Builtin()
	if err != nil {
		return err
	}
	unserved := unverified()
	paths := slices.DeleteFunc(slices.Concat(c.Packages(), helperLibraries), func(path string) bool { return unserved[path] != "" })
	modules, err := goWords([]string{"list", "-find", "-f", "{{with .Module}}{{.Path}}{{end}}"}, paths)
	if err != nil {
		return err
	}
	slices.Sort(modules)
	updates, err := goWords([]string{"list", "-m", "-u", "-f", "{{with .Update}}{{.Path}}@{{.Version}}{{end}}"}, slices.Compact(modules))
	if err != nil {
		return err
	}
	fmt.Printf("%d libraries have a newer version than go.mod. After a failure, go get it and mend the catalog.\n", len(updates))
	for _, update := range updates {
		fmt.Println("\t" + update)
		if _, err := goWords([]string{"mod", "edit"}, []string{"-require=" + update}); err != nil {
			return err
		}
	}
	return nil
}

// goWords runs the go command, and returns the words of its output.
func goWords(command, args []string) ([]string, error) {
	var stderr strings.Builder
	cmd := exec.Command("go", slices.Concat(command, args)...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w\n%s", strings.Join(command, " "), err, &stderr)
	}
	return strings.Fields(string(out)), nil
}
