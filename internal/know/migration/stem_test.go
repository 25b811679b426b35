package migration

import "testing"

func TestStem(t *testing.T) {
	for entity, table := range map[string]string{
		"Order": "orders", "InvoiceModel": "invoices", "LedgerEntry": "ledger_entries", "Address": "addresses", "Status": "statuses", "APIKey": "api_keys",
	} {
		if stem(entity) != stem(table) {
			t.Errorf("%s does not match the table %s", entity, table)
		}
	}
	if stem("Order") == stem("order_lines") {
		t.Error("Order matches the table order_lines")
	}
}
