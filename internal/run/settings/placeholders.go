package settings

import (
	"fmt"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"

	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// placeholders returns FILE:LINE for each entry that was pasted from a report without replacing
// [finding.Placeholder]:
//
//	reason: REASON
//
// text holds settings that have been validated, and fileName is the name to show for them.
func placeholders(text []byte, fileName string) (places []string) {
	bodies, _ := yamlfile.Parse(text, parser.AllowDuplicateMapKey()) // validation has reported any error
	for _, body := range bodies {
		for _, n := range ast.Filter(ast.MappingValueType, body) {
			pair := n.(*ast.MappingValueNode)
			if pair.Key.GetToken().Value == "reason" && yamlfile.Scalar(pair.Value) == finding.Placeholder {
				places = append(places, fmt.Sprintf("%s:%d", fileName, yamlfile.Line(pair.Value)))
			}
		}
	}
	return places
}
