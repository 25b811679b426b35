package assignstate

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestFieldsOfDocuments(t *testing.T) {
	enginetest.Cases(t, "testdata/documents.txtar", Name, Run)
}
