package heuristic

import "testing"

func TestTableStem(t *testing.T) {
	for entity, table := range map[string]string{
		"Order": "orders", "InvoiceModel": "invoices", "LedgerEntry": "ledger_entries", "Address": "addresses", "Status": "statuses", "APIKey": "api_keys",
	} {
		if TableStem(entity) != TableStem(table) {
			t.Errorf("%s does not match the table %s", entity, table)
		}
	}
	if TableStem("Order") == TableStem("order_lines") {
		t.Error("Order matches the table order_lines")
	}
}
