package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// A measurement describes one run of a survey.
type measurement struct {
	// phases holds the CPU time of each phase. Builds that do not print it have none.
	phases   map[string]time.Duration
	memory   string   // in MB
	limits   []string // that were reached
	findings int
	unknown  map[string]int // sites by their first reason
	census   census
	// failure says why there is no complete report, or is empty.
	failure string
	// dropped lists the writes that fall between missinginbox and checkthenact.
	dropped []build.Position
}

var (
	phaseLine  = regexp.MustCompile(`(?m)^(\w+): +\S+ \((\S+) CPU\)$`)
	memoryLine = regexp.MustCompile(`(?m)^memory from system: (\d+) MB$`)
	limitLine  = regexp.MustCompile(`(?m)^limit reached: +(\S+)`)
)

func measure(r build.Result) measurement {
	m := measurement{phases: map[string]time.Duration{}, unknown: map[string]int{}}
	for _, match := range phaseLine.FindAllStringSubmatch(r.Stderr, -1) {
		m.phases[match[1]], _ = time.ParseDuration(match[2]) // an unreadable time shows as zero
	}
	if match := memoryLine.FindStringSubmatch(r.Stderr); match != nil {
		m.memory = match[1]
	}
	for _, match := range limitLine.FindAllStringSubmatch(r.Stderr, -1) {
		m.limits = append(m.limits, match[1])
	}
	m.failure = build.InternalError(r.Stderr) // such as that of a fix, which is only a warning
	report, err := build.ParseReport(r.Output)
	if err != nil {
		line, _, _ := strings.Cut(r.Stderr, "\n")
		m.failure = "no report: " + line
		return m
	}
	m.findings, m.census = len(report.Findings), takeCensus(report)
	m.dropped = droppedWrites(report)
	for _, e := range report.Errors {
		if build.IsCrash(e.Message) {
			m.failure, _, _ = strings.Cut(e.Message, "\n")
		}
	}
	for _, site := range report.Sites {
		if site.Verdict == build.Unknown && len(site.Reasons) > 0 {
			m.unknown[site.Reasons[0].Code]++
		}
	}
	return m
}

// droppedWrites returns the writes that missinginbox leaves to checkthenact, with the code
// unlocked-guard, and that are not among the calls of any site of that rule.
func droppedWrites(report *build.Report) (dropped []build.Position) {
	var examined []build.Position
	for _, site := range report.Sites {
		if site.Rule == "checkthenact" {
			examined = append(examined, site.Calls...)
		}
	}
	for _, site := range report.Sites {
		isLeft := site.Rule == "missinginbox" && slices.ContainsFunc(site.Reasons, func(r build.Reason) bool { return r.Code == "unlocked-guard" })
		if isLeft && !slices.Contains(examined, site.Position) {
			dropped = append(dropped, site.Position)
		}
	}
	return dropped
}

// survey runs each build on each module and prints the measurements. The results of the
// last build go to saveDir, if that is set, and its costs are compared with that of the module reference.
func survey(w io.Writer, specs []string, saveDir, reference string, modules []build.Module) error {
	if len(modules) == 0 {
		return errors.New("-survey needs -repos")
	}
	var builds []*build.Build
	var unknown, causes []map[string]int
	for i, spec := range specs {
		dir := ""
		if i == len(specs)-1 {
			dir = saveDir
		}
		b, err := build.Open(spec, dir)
		if err != nil {
			return err
		}
		builds, unknown, causes = append(builds, b), append(unknown, map[string]int{}), append(causes, map[string]int{})
	}
	var errs []error
	var costs []cost
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "module\tbuild\tlines\texit\tCPU s\tload\tlower\trules\tfixes\tMB\tfindings\tunknown\twrites\tgaps\tlimits")
	for _, module := range modules {
		lines, err := countLines(module)
		errs = append(errs, err)
		for i, b := range builds {
			r, err := b.Run(module, build.Survey)
			if err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", module.Name(), err))
				continue
			}
			m, sites := measure(r), 0
			if m.failure != "" {
				errs = append(errs, fmt.Errorf("%s with %s: %s", module.Name(), specs[i], m.failure))
			}
			if i == len(builds)-1 {
				c := cost{module: module.Name(), lines: lines, cpu: r.CPU}
				if lines > minLines && b.CanRun() {
					if c.comparison, err = b.TimeComparison(module); err != nil {
						errs = append(errs, fmt.Errorf("%s: %w", module.Name(), err))
					}
				}
				costs = append(costs, c)
			}
			for _, write := range m.dropped {
				errs = append(errs, fmt.Errorf("%s with %s: %s: missinginbox leaves this write to checkthenact, which says nothing", module.Name(), specs[i], write))
			}
			if m.census.sight != "" {
				for _, cause := range m.census.causes() {
					causes[i][cause]++
				}
			}
			for code, n := range m.unknown {
				unknown[i][code] += n
				sites += n
			}
			fmt.Fprintf(table, "%s\t%s\t%d\t%d\t%.1f\t", module.Name(), filepath.Base(specs[i]), lines, r.Exit, r.CPU.Seconds())
			for _, phase := range []string{"load", "lower", "rules", "fixes"} {
				fmt.Fprintf(table, "%.1f\t", m.phases[phase].Seconds())
			}
			fmt.Fprintf(table, "%s\t%d\t%d\t%s\t%s\t%s\n", m.memory, m.findings, sites, m.census, strings.Join(m.census.gaps, ","), strings.Join(m.limits, ","))
		}
	}
	errs = append(errs, table.Flush(), checkCosts(w, costs, reference), checkComparisons(w, costs))
	for i, spec := range specs {
		printCounts(w, "unknown sites of "+spec, unknown[i])
		printCounts(w, "modules by what "+spec+" read of their handlers' writes", causes[i])
	}
	return errors.Join(errs...)
}

// printCounts prints the counts under a title, largest first.
func printCounts(w io.Writer, title string, counts map[string]int) {
	fmt.Fprintf(w, "\n%s:\n", title)
	for _, key := range slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) }) {
		fmt.Fprintf(w, "%6d %s\n", counts[key], key)
	}
}

// outermost drops the modules that lie within another one, such as tools and examples.
func outermost(modules []build.Module) []build.Module {
	return slices.DeleteFunc(slices.Clone(modules), func(m build.Module) bool {
		return slices.ContainsFunc(modules, func(outer build.Module) bool {
			return strings.HasPrefix(m.Name(), outer.Name()+string(filepath.Separator))
		})
	})
}

// countLines counts the lines of Go in m outside tests, vendored code and other modules.
func countLines(m build.Module) (lines int, err error) {
	files := os.DirFS(filepath.Join(m.Checkout, m.Path))
	hasGoMod := func(dir string) bool {
		_, err := fs.Stat(files, path.Join(dir, "go.mod"))
		return err == nil
	}
	err = fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains(build.SkippedFolders, path.Base(name)):
			return fs.SkipDir
		case d.IsDir() && name != "." && hasGoMod(name):
			return fs.SkipDir
		case !d.Type().IsRegular(), path.Ext(name) != ".go", strings.HasSuffix(name, "_test.go"):
			return nil
		}
		text, err := fs.ReadFile(files, name)
		lines += bytes.Count(text, []byte("\n"))
		return err
	})
	return lines, err
}
