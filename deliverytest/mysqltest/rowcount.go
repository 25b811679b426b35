package mysqltest

import "strings"

// This file keeps the result of ROW_COUNT() as it would be without the proxy. The BEGIN and the
// COMMIT with which the proxy holds a statement set that result to 0.

// restoreRowCount makes ROW_COUNT() return s.rowCount again, if a statement of the proxy has reset
// it. No variable holds that count, so it inserts as many rows into a temporary table. An error ends
// the session.
func (s *session) restoreRowCount() error {
	if !s.isRowCountReset || s.rowCount == 0 {
		return nil
	}
	statements := []string{"SELECT 1"} // after which the count is -1
	if s.rowCount > 0 {
		statements = []string{
			"CREATE TEMPORARY TABLE IF NOT EXISTS deliverytest_row_count (n int)",
			"INSERT INTO deliverytest_row_count VALUES (0)" + strings.Repeat(",(0)", s.rowCount-1),
		}
	}
	for _, sql := range statements {
		if _, err := s.ask(comQuery.with(sql)); err != nil {
			return err
		}
	}
	return nil
}
