package docgen

import (
	"fmt"
	"go/doc"
	"go/doc/comment"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
)

// Help documents one category, for report formats that embed help.
type Help struct {
	// Summary is one sentence. Text and Markdown describe the category and its correction,
	// followed by the rule's sections on the repair and the settings.
	Summary, Text, Markdown string
}

// Help finds a category in the page.
func (p *Page) Help(category string) (Help, error) {
	own := p.category(category)
	if own == nil {
		return Help{}, fmt.Errorf("the page of %s has no category %s", p.Name, category)
	}
	if correction(own) == nil {
		own = slices.Concat(own, correction(p.section("")))
	}
	part := &comment.Doc{
		Content: slices.Concat(own, p.section("How to fix"), p.section("Settings")),
	}
	text := printer().Text(part)
	_, story, _ := strings.Cut(string(text), ": ")
	return Help{
		Summary:  phrase.UpperFirst(new(doc.Package).Synopsis(story)),
		Text:     string(text),
		Markdown: string((&Page{Name: p.Name, doc: part}).sections()),
	}, nil
}

// Brief returns one screen about a category: its first paragraph, its wrong code, and its correction or
// else that of the rule. If the page has no such category, it returns the rule's introduction.
func (p *Page) Brief(category string) string {
	introduction, own := p.section(""), p.category(category)
	if own == nil {
		return string(printer().Text(&comment.Doc{Content: introduction}))
	}
	_, story, _ := strings.Cut(plain(own[0].(*comment.Paragraph).Text), ": ")
	opening := &comment.Paragraph{Text: []comment.Text{comment.Plain(phrase.UpperFirst(story))}}
	blocks := slices.Concat([]comment.Block{opening}, withCode(own)[1:], correction(slices.Concat(own, introduction)))
	return string(printer().Text(&comment.Doc{Content: blocks}))
}

// Correction returns the paragraph and the code that show how to correct a category. If the category
// has no code of its own, they are those of the rule's introduction.
func (p *Page) Correction(category string) (advice, code string) {
	for _, blocks := range [][]comment.Block{correction(p.category(category)), correction(p.section(""))} {
		if len(blocks) == 2 {
			advice = strings.TrimPrefix(plain(blocks[0].(*comment.Paragraph).Text), "Instead,")
			advice = strings.TrimRight(strings.Join(strings.Fields(advice), " "), ".:") + "."
			return phrase.UpperFirst(advice), strings.TrimSuffix(blocks[1].(*comment.Code).Text, "\n")
		}
	}
	return "", ""
}

// Synopsis returns the first paragraph of the page, which says what the rule reports.
func (p *Page) Synopsis() string {
	narrow := printer()
	narrow.TextWidth = 76 // leaves room to indent it
	return string(narrow.Text(&comment.Doc{Content: p.doc.Content[:1]}))
}

// section returns a heading and the blocks below it. The title "" selects the introduction.
func (p *Page) section(title string) []comment.Block {
	var blocks []comment.Block
	current := ""
	for _, block := range p.doc.Content {
		if heading, ok := block.(*comment.Heading); ok {
			current = plain(heading.Text)
		}
		if current == title {
			blocks = append(blocks, block)
		}
	}
	return blocks
}

// category returns the paragraph that opens a category, and the blocks up to the next one.
// A category with neither wrong code nor a correction is the one that the introduction shows, and gets its code.
func (p *Page) category(name string) []comment.Block {
	var blocks []comment.Block
	inside := false
	for _, block := range p.section(categories) {
		if paragraph, ok := block.(*comment.Paragraph); ok {
			if opened, ok := opens(paragraph); ok {
				inside = opened == name
			}
		}
		if inside {
			blocks = append(blocks, block)
		}
	}
	if blocks == nil || correction(blocks) != nil || len(blocks) > 1 && isCode(blocks[1]) {
		return blocks
	}
	introduction := p.section("")
	if i := slices.IndexFunc(introduction, isCode); i >= 0 {
		return slices.Insert(blocks, 1, introduction[i])
	}
	return blocks
}

func isCode(block comment.Block) bool {
	_, ok := block.(*comment.Code)
	return ok
}

// correction returns the first paragraph that begins with "Instead," and its code, or nil.
func correction(blocks []comment.Block) []comment.Block {
	for i, block := range blocks {
		if paragraph, ok := block.(*comment.Paragraph); ok && strings.HasPrefix(plain(paragraph.Text), "Instead,") {
			return withCode(blocks[i:])
		}
	}
	return nil
}

// withCode returns the first block, and the second if it is code.
func withCode(blocks []comment.Block) []comment.Block {
	if len(blocks) > 1 && isCode(blocks[1]) {
		return blocks[:2]
	}
	return blocks[:1]
}

// opens is the category that a paragraph opens with.
func opens(block *comment.Paragraph) (string, bool) {
	name, _, ok := strings.Cut(string(markdown(block)), ": ")
	return name, ok && isCategory(name)
}
