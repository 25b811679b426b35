package main

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/renderer/html"
)

var (
	binary  = flag.String("deliverylint", os.Getenv("DELIVERYLINT"), "test this `binary` instead of building one")
	picture = flag.Bool("picture", false, "rewrite docs/linter/map.png")
)

var hostileTopics = []string{
	`</script><script>window.injected=1</script>`, `<img src=x onerror="window.injected=1">`, `<!--<script a`,
	`a"]) --> b["c`, "`a` **b** _c_ [d](e) | f ```", `%%{init: {"theme":"dark"}}%%`, `end`, `direction TB`,
	`a#quot;`, `a&amp;`, `a\nb`, `$$x$$`, `fa:fa-car`, `style a:#f00;`, `1. a`, `- a`, `__proto__`, `注文.é`, `www.example.org`,
}

const manyFlows = 300

// hostileModule writes a module with markup in its topics and source, and manyFlows flows.
func hostileModule(t *testing.T) string {
	src := "package p\n\nimport (\n\"database/sql\"\n\"github.com/nats-io/nats.go\"\n)\n\nvar js nats.JetStreamContext\nvar db *sql.DB\n"
	topics := slices.Clone(hostileTopics)
	for len(topics) < manyFlows {
		topics = append(topics, fmt.Sprintf("龍.n%d.sent", len(topics))) // sorted last, where the graph is cut
	}
	for i, topic := range topics {
		src += fmt.Sprintf("func Send%d() { js.Publish(%q, nil) }\nfunc Listen%[1]d() { js.Subscribe(%[2]q, handle%d, nats.ManualAck()) }\n", i, topic, i%7)
	}
	for i := range 7 {
		src += fmt.Sprintf("func handle%d(m *nats.Msg) {\n\tm.Ack() // %s\n\tdb.Exec(`DELETE FROM carts WHERE id = $1`, m.Data)\n}\n", i, hostileTopics[0])
	}
	dir := t.TempDir()
	writeFile(t, dir, "p.go", []byte(src))
	for _, name := range []string{"go.mod", "go.sum"} {
		writeFile(t, dir, name, readFile(t, root+"/examples/shop/"+name))
	}
	return dir
}

func TestMap(t *testing.T) {
	tool, out, hostile := *binary, t.TempDir(), hostileModule(t)
	if tool == "" {
		tool = filepath.Join(t.TempDir(), "deliverylint.exe")
		output(t, "go", "build", "-C", root, "-o", tool, "./cmd/deliverylint")
	}
	t.Setenv("DELIVERYLINT_CACHE", t.TempDir())
	ctx, seen := browser(t)
	load := func(t *testing.T, page []byte) tab {
		name := filepath.Base(t.Name()) + ".html"
		writeFile(t, out, name, page)
		p := tab{t, ctx}
		p.check(chromedp.Do(ctx, chromedp.EmulateViewport(1400, 800), chromedp.Navigate(address(out, name))))
		return p
	}
	t.Run("shop", func(t *testing.T) {
		testShop(load(t, output(t, tool, "map", "-f", "html", "-C", root+"/examples/shop")))
	})
	t.Run("hostile", func(t *testing.T) { testHostile(load(t, output(t, tool, "map", "-f", "html", "-C", hostile))) })
	t.Run("markdown", func(t *testing.T) {
		writeFile(t, out, "mermaid.js", npmFile(t, "@mermaid-js/tiny/dist/mermaid.tiny.js"))
		page := bytes.NewBufferString(`<!doctype html><meta charset="utf-8"><script src="mermaid.js"></script>`)
		md := goldmark.New(goldmark.WithExtensions(extension.GFM), goldmark.WithRendererOptions(html.WithUnsafe()))
		if err := md.Convert(output(t, tool, "map", "-f", "markdown", "-C", hostile), page); err != nil {
			t.Fatal(err)
		}
		testMarkdown(load(t, page.Bytes()))
	})
	seen.check(t, out)
}

func testShop(p tab) {
	p.click(`#totals button.unsafe`)
	p.await(`one("#count").textContent.startsWith(one("#totals button.unsafe").textContent.split(" ")[1] + " of")`)
	p.await(`all(".topic").every(n => n.textContent.includes("✗ lost"))`)
	p.click(`#clear`)

	// The keyboard leads past the four tabs to the graph, into the details and back.
	p.press(strings.Repeat(kb.Tab, 5) + kb.ArrowDown + kb.ArrowLeft)
	p.await(`document.activeElement.matches(".producer")`)
	p.press(kb.Enter)
	p.await(`document.activeElement.id == "details"`)
	p.press(kb.Escape)
	p.await(`one("#details").hidden && document.activeElement.matches(".producer")`)

	p.click(`[data-view=table]`)
	p.search("no-dedupe")
	p.click(`tbody button`)
	p.await(`one("#details [open] > .source .here").checkVisibility() && one("#details [open] > .step")`)
	p.click(`#details [open] > .fix > summary`)
	p.await(`one(".fix[open] pre .safe").textContent.startsWith("+")`)
	p.check(chromedp.Do(p.ctx, chromedp.Reload()))
	p.await(`one("tr.selected") && !one("#details").hidden`)

	p.click(`#clear`)
	p.check(chromedp.Do(p.ctx, chromedp.EmulateViewport(360, 800)))
	for _, view := range []string{"operations", "findings", "table", "graph"} {
		p.click(`[data-view=` + view + `]`)
		p.await(`one("#view").textContent.includes(".go:") && document.documentElement.scrollWidth <= 360`)
	}
	if *picture {
		p.check(chromedp.Do(p.ctx, chromedp.EmulateViewport(1100, 660)))
		p.await(`(scrollTo(0, 0), scrollY == 0)`)
		data, err := chromedp.Run(p.ctx, chromedp.CaptureScreenshot())
		p.check(err)
		writeFile(p.t, root, "docs/linter/map.png", data)
	}
}

func testHostile(p tab) {
	p.await(fmt.Sprintf(`all(".topic").length == %d`, manyFlows))
	p.shows(`.topic > title`, hostileTopics)
	p.await(`all(".node > rect").map(n => n.getBoundingClientRect()).every((a, i, boxes) => a.height >= 40 &&
		boxes.slice(0, i).every(b => a.right <= b.left || b.right <= a.left || a.bottom <= b.top || b.bottom <= a.top))`)
	p.search("onerror")
	p.await(`all(".topic").length == 1`)
	p.click(`.topic > rect`)
	p.shows(`#details .source`, hostileTopics[:1])
	p.await(`!window.injected && !one("img") && all("script").length == 2`)
}

func testMarkdown(p tab) {
	p.shows(`td > b`, hostileTopics)
	p.await(fmt.Sprintf(`all("td > b").length == %d && !one("td :is(a, img, script, code, em, strong)")`, manyFlows))
	p.await(`mermaid.render("graph", one("code.language-mermaid").textContent).then(r => r.svg, String).then(svg => {
		document.body.innerHTML = svg; window.rendered = true })`)
	p.await(`window.rendered`)
	p.shows(`.node`, hostileTopics)
	p.await(`!window.injected && !one("img")`)
}

func TestEmbeddedDagreIsTheRelease(t *testing.T) {
	for _, name := range []string{"dist/dagre.min.js", "LICENSE"} {
		if !bytes.Equal(npmFile(t, "@dagrejs/dagre/"+name), readFile(t, root+"/internal/flowmap/mapreport/dagre/"+filepath.Base(name))) {
			t.Errorf("%s differs from the version in package.json", name)
		}
	}
}

// A tab is a loaded page. Its scripts can use one and all to select elements.
type tab struct {
	t   *testing.T
	ctx context.Context
}

func (p tab) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p tab) click(selector string) {
	p.t.Helper()
	p.await(fmt.Sprintf("(all('[data-target]').forEach(e => delete e.dataset.target), one(%q)?.toggleAttribute('data-target'))", selector))
	p.check(chromedp.Do(p.ctx, chromedp.Click(chromedp.CSS("[data-target]"))))
}

func (p tab) press(keys string) {
	p.t.Helper()
	p.check(chromedp.Do(p.ctx, chromedp.KeyEvent(keys)))
}

// search uses the shortcut. Unlike a keyboard, chromedp also types a key that the page has handled.
func (p tab) search(text string) {
	p.press("/" + kb.Backspace + text)
	p.await(fmt.Sprintf("location.hash.includes(%q)", text)) // the view is redrawn for the last time
}

func (p tab) holds(condition string) bool {
	p.t.Helper()
	ok, err := chromedp.Run(p.ctx, chromedp.Evaluate[bool](`{
		const all = s => [...document.querySelectorAll(s)], one = s => all(s)[0]; Boolean(`+condition+`) }`))
	p.check(err)
	return ok
}

func (p tab) await(condition string) {
	p.t.Helper()
	for deadline := time.Now().Add(time.Minute); !p.holds(condition); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			p.t.Fatalf("never true: %s", condition)
		}
	}
}

// shows checks that each of the texts appears literally in a selected element.
func (p tab) shows(selector string, texts []string) {
	p.t.Helper()
	for _, text := range texts {
		literal, _ := json.Marshal(text)
		if !p.holds(fmt.Sprintf(`all(%q).some(e => e.textContent.replaceAll("\u200b", "").includes(%s))`, selector, literal)) {
			p.t.Errorf("no %s shows %s", selector, text)
		}
	}
}

func npmFile(t *testing.T, name string) []byte {
	t.Helper()
	if _, err := os.Stat("node_modules/" + name); err != nil {
		if _, err := exec.LookPath("npm"); err != nil {
			t.Skip("npm is not installed")
		}
		output(t, "npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts")
	}
	return readFile(t, "node_modules/"+name)
}

func output(t *testing.T, name string, args ...string) []byte {
	t.Helper()
	cmd := exec.Command(name, args...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v", cmd, err)
	}
	return out
}

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func writeFile(t *testing.T, dir, name string, data []byte) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), data, 0o666); err != nil {
		t.Fatal(err)
	}
}
