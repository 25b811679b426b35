package state

import "testing"

func TestShow(t *testing.T) {
	type message struct {
		Topic   string
		Key     string
		Headers map[string]string
		Body    []byte
		Counts  []int
	}
	for want, m := range map[string]any{
		`{"Topic": "a<b", "Body": {"z":1, "a": null}, "Counts": [2, 1]}`: message{Topic: "a<b", Body: []byte(`{"z":1, "a": null}`), Counts: []int{2, 1}},
		`{"z": 1}`:   []byte(`{"z": 1}`),
		`"a\nb"`:     "a\nb",
		`7`:          7,
		`{hidden:1}`: struct{ hidden int }{1},
	} {
		if got := Show(m); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// A difference names its row, and shows first what tells that row from the others.
func TestTextOfDifference(t *testing.T) {
	const push = `publish:push {"badge": 1, "sound": "ping", "to": `
	for _, test := range []struct {
		want, got Snapshot
		text      string
	}{
		{
			of(`stock {"count": 8, "aisle": "A", "id": "tea"}`), of(`stock {"count": 6, "aisle": "A", "id": "tea"}`),
			`stock.count where id = "tea": got 6, want 8`,
		},
		{
			of(push+`"ann"}`, push+`"bob"}`), of(push + `"ann"}`),
			`the topic push never gets {"to": "bob", "badge": 1, "sound": "ping"}`,
		},
		{nil, of(`moves {"at": null, "cents": 5, "who": "eve"}`), `moves has the extra row {"who": "eve", "cents": 5, "at": null}`},
	} {
		if d := NewPlaceholders(nil, `{"Who": "eve"}`).Diff(test.want, test.got); len(d) != 1 || d[0].Text != test.text {
			t.Errorf("got %+v, want %s", d, test.text)
		}
	}
}
