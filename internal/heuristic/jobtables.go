package heuristic

import "strings"

// JobWord is what the name of a table calls its jobs, "" for no such table: jobs, job_queue,
// background_tasks.
func JobWord(table string) string {
	for word := range strings.SplitSeq(strings.ToLower(table), "_") {
		if word = strings.TrimSuffix(word, "s"); word == "job" || word == "task" || word == "queue" {
			return word
		}
	}
	return ""
}
