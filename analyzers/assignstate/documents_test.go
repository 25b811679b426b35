package assignstate

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestFieldsOfDocuments(t *testing.T) {
	enginetest.Twins(t, "testdata/documents.txtar", Name, Run)
}
