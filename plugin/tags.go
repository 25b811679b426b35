package plugin

import (
	"path/filepath"
	"slices"

	"github.com/goccy/go-yaml"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/cli/shares"
)

// buildTags returns the tags of a golangci-lint run in dir, which it does not tell its
// plugins: those of --build-tags, and of run.build-tags in a YAML or JSON configuration.
func buildTags(dir string, args []string) []string {
	var config struct {
		Run struct {
			BuildTags []string `yaml:"build-tags"`
		}
	}
	// golangci-lint has accepted the file. If it is TOML, the files that its tags select
	// are named in a notice.
	_ = yaml.Unmarshal(readConfig(dir, args), &config)
	return slices.Concat(config.Run.BuildTags, shares.FlagValues(args, "build-tags"))
}

// readConfig returns the text of golangci-lint's configuration, or nil.
func readConfig(dir string, args []string) []byte {
	if named := slices.Concat(shares.FlagValues(args, "c"), shares.FlagValues(args, "config")); len(named) > 0 {
		data, _ := textfile.Read(named[len(named)-1], yamlfile.MaxSize)
		return data
	}
	for ; ; dir = filepath.Dir(dir) {
		for _, name := range []string{".golangci.json", ".golangci.toml", ".golangci.yaml", ".golangci.yml"} {
			if data, err := textfile.Read(filepath.Join(dir, name), yamlfile.MaxSize); err == nil {
				return data
			}
		}
		if dir == filepath.Dir(dir) {
			return nil
		}
	}
}
