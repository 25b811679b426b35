package catalog

import (
	"errors"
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

// librariesDir is the folder of the module that requires each library of the catalog.
const librariesDir = "libraries"

var newest = flag.Bool("newest", false, "load the newest version of each library, instead of the one in libraries/go.mod")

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

// useNewest makes the go command use a copy of libraries/go.mod in dir, which requires the newest version
// of each library. A new major version is another module, which the catalog must list first.
func useNewest(dir string) error {
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join(librariesDir, name))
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
	if err := requireNewest(slices.Compact(modules)); err != nil {
		return err
	}
	// If the go command refuses the new requirements, the loader finds no package and does not say why.
	_, err = goWords([]string{"list", "-find"}, paths)
	return err
}

// requireNewest updates the requirements of modules. It names those whose versions
// the proxy does not list, which stay as they are.
func requireNewest(modules []string) error {
	const format = "{{if .Update}}{{.Path}}@{{.Update.Version}}{{else if .Error}}{{.Path}}{{end}}"
	words, err := goWords([]string{"list", "-m", "-u", "-e", "-f", format}, modules)
	if err != nil {
		return err
	}
	var flags, unlisted []string
	for _, word := range words {
		if strings.Contains(word, "@") {
			fmt.Println("newer than in go.mod:", word)
			flags = append(flags, "-require="+word)
		} else {
			fmt.Println("not checked, since its versions cannot be listed:", word)
			unlisted = append(unlisted, word)
		}
	}
	if len(unlisted) == len(modules) {
		return errors.New("the versions of no library can be listed")
	}
	fmt.Printf("Of %d libraries, %d are updated and %d not checked. After a failure, go get the version and mend the catalog.\n",
		len(modules), len(flags), len(unlisted))
	_, err = goWords([]string{"mod", "edit", "-fmt"}, flags)
	return err
}

// goWords runs the go command, and returns the words of its output.
func goWords(command, args []string) ([]string, error) {
	var stderr strings.Builder
	cmd := exec.Command("go", slices.Concat(command, args)...)
	cmd.Dir = librariesDir
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w\n%s", strings.Join(command, " "), err, &stderr)
	}
	return strings.Fields(string(out)), nil
}
