package deployment

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestLookup(t *testing.T) {
	root := t.TempDir()
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"a/config.yaml":   "kafka:\n  topic: near\n  list: [x, z]\n",
		"config.yaml":     "kafka: {topic: far}\n",
		".env.example":    "# QUEUE=comment\nexport APP_JOB_QUEUE='jobs' # note\nURL=amqp://user:secret@host/q\nFALLBACK=${X:-plain}\nOTHER=${X}\n",
		"k8s/deploy.yaml": "env:\n- {name: SUBJECT, value: pod}\n---\nkind: ConfigMap\ndata: {STREAM: map}\n---\nkind: Secret\ndata: {HIDDEN_NAME: x}\n",
		"broken.yaml":     "{{ template",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	settings := New(root)
	for key, want := range map[string]string{
		"Kafka.Topic": "near", "KAFKA_LIST": "x z", "JobQueue": "jobs", "Queue": "", "URL": "amqp://host/q",
		"FALLBACK": "plain", "OTHER": "", "SUBJECT": "pod", "STREAM": "map", "HIDDEN_NAME": "",
	} {
		var got []string
		for _, v := range settings.Lookup(filepath.Join(root, "a", "cmd"), Key{Path: strings.Split(key, ".")}) {
			got = append(got, v.Text)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("Lookup(%s) = %q, want %q", key, got, want)
		}
	}
}
