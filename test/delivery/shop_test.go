package delivery

import (
	"os/exec"
	"strings"
	"testing"
)

// TestShop checks that the tests of the example service pass on its right handlers, and show the harm of the wrong ones.
func TestShop(t *testing.T) {
	_, variable := server(t)
	cmd := exec.Command("go", "test", "-C", "../../examples/shop", "-vet=off", "-count=1", "-v", "-tags", "delivery", ".", "-wrong")
	cmd.Env = append(cmd.Environ(), variable)
	output, _ := cmd.CombinedOutput()
	for name, harm := range map[string]string{
		"TestLost":       "if the process crashes before publish order.placed, the request is not atomic: the topic order.placed never gets",
		"TestTwice":      "if message 1 comes twice, products.stock where id = \"tea\": got 6, want 8",
		"TestOutOfOrder": `orders.shipping where id = "o1": got "packed", want "sent"`,
	} {
		for _, want := range []string{"--- PASS: " + name + "/right ", "--- FAIL: " + name + "/wrong ", "--- PASS: " + name + "/wrong/recorded ", harm} {
			if !strings.Contains(string(output), want) {
				t.Fatalf("the output lacks %q:\n%s", want, output)
			}
		}
	}
}
