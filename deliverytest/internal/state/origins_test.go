package state

import (
	"strings"
	"testing"
)

func TestSecretsIn(t *testing.T) {
	for line, want := range map[string]string{
		"database postgres://app:first@db.test:5432/app":                    "first",
		"request map[Authorization:[Bearer sk_1]]":                          "sk_1",
		`Post "https://a.test/bot123456789:AAHabcdefghijklmnop/getMe": EOF`: "bot123456789:AAHabcdefghijklmnop",
		`Get "https://a.test/v1/rates?from=eur&api_key=k1": EOF`:            "k1",
		"getting a token: connection refused":                               "",
	} {
		if got := strings.Join(SecretsIn(line), " "); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

// TestOrigins checks which values count as secrets. All secrets in it are made up.
func TestOrigins(t *testing.T) {
	env := func(v string) func(*Secrets) { return func(s *Secrets) { s.AddEnv([]string{v}) } }
	file := func(text string) func(*Secrets) { return func(s *Secrets) { s.AddEnvFile(text) } }
	args := func(args ...string) func(*Secrets) { return func(s *Secrets) { s.AddArgs(args) } }
	message := func(m any) func(*Secrets) {
		return func(s *Secrets) {
			row, _ := Message(m)
			s.AddMessage(row)
		}
	}
	type header struct {
		Key   string
		Value []byte
	}
	type object = map[string]any
	for _, c := range []struct {
		add      func(*Secrets)
		value    string
		isSecret bool
	}{
		{env("DB_PASSWORD=quietHarborLamp"), "quietHarborLamp", true},
		{env("API_KEYS=wet-sand, dry-stone"), "dry-stone", true},
		{env("API_KEY=wet-sand,dry stone"), "dry stone", true},
		{env("JWT_SECRET=the warehouse phrase"), "warehouse", false},
		{env("STORAGE=AccountName=shop;AccountKey=wet-sand;Protocol=https"), "wet-sand", true},
		{env("JWT_SECRET=some long phrase"), "some long phrase", true},
		{env("STRIPE_KEY=sk_4Tn8Wq2Zr"), "sk_4Tn8Wq2Zr", true},
		{env("DB=postgres://app:wet%2Fsand9@db/shop"), "wet/sand9", true},
		{env("DB=postgres://db/shop?password=wet%2Fsand9"), "wet/sand9", true},
		{env("DB=host=db password=wetsand9 user=app"), "wetsand9", true},
		{env("DB=host=db password=w&et,sand?9 user=app"), "w&et,sand?9", true},
		{env(`DB=host=db password='it\'s wet sand' user=app`), "it's wet sand", true},
		{env(`DB=host=db password = 'wet sand dune' user=app`), "wet sand dune", true},
		{env("BROKER=nats://k4Tn8Wq2@nats:4222"), "k4Tn8Wq2", true},
		{env("BROKER=nats://quiet-harbor-lamp@nats:4222"), "quiet-harbor-lamp", true},
		{env("API_KEYS=wet-sand;dry-stone"), "dry-stone", true},
		{env(`API_KEYS=["wet-sand", "dry-stone"]`), "dry-stone", true},
		{env("DB=postgres://shopkeeper@db/shop"), "shopkeeper", false},
		{env("CACHE=redis://:wetsand9@cache:6379"), "wetsand9", true},
		{env("DSN=app:wet:sa@nd9@tcp(db:3306)/shop?parseTime=true"), "wet:sa@nd9", true},
		{env("DSN=app:wetsand9@/shop"), "wetsand9", true},
		{env("DB_PASSWORD=postgres"), "postgres", false},
		{env("DB=postgres://shopkeeper:x@db/shop"), "shopkeeper", false},
		{env("ROUTING_KEY=order.created"), "order.created", false},
		{env("PASSWORD_RESET_TOPIC=password.reset"), "password.reset", false},
		{env("TOKEN_URL=https://auth.example/oauth2/token"), "https://auth.example/oauth2/token", false},
		{env("PWD=/tmp/Test4a7b9c/001"), "/tmp/Test4a7b9c/001", false},
		{file("A=1\r\nexport API_KEY=first-value # a comment\r\n"), "first-value", true},
		{file("TOKEN='first # value'"), "first # value", true},
		{file("PRIVATE_KEY=\"BEGIN\nMII4c7Xk2Lq9\nEND\""), "MII4c7Xk2Lq9", true},
		{args("-v", "--api-key", "first-value"), "first-value", true},
		{args("-token=first-value"), "first-value", true},
		{args("-db", "mysql://app:wetsand9@db/shop"), "wetsand9", true},
		{args("-token=a", "first-value"), "first-value", false},
		{message(object{"Headers": object{"Authorization": "Bearer first-value"}}), "first-value", true},
		{message(object{"Headers": object{"Authorization": "Basic YW5uOndldHNhbmQ5"}}), "wetsand9", true},
		{message(object{"Header": object{"Cookie": []string{"lang=en; sid=k4Tn8Wq2"}}}), "k4Tn8Wq2", true},
		{message(object{"Headers": []header{{"x-api-key", []byte("first-value")}}}), "first-value", true},
		{message(object{"Path": "/orders?api_key=first-value"}), "first-value", true},
		{message(object{"Headers": object{"Idempotency-Key": "k4Tn8Wq2"}}), "k4Tn8Wq2", false},
		{message(object{"Key": "k4Tn8Wq2", "card_token": "k4Tn8Wq2"}), "k4Tn8Wq2", false},
	} {
		var s Secrets
		c.add(&s)
		if got := s.Hide(c.value); (got == Hidden) != c.isSecret || !c.isSecret && got != c.value {
			t.Errorf("%q becomes %q", c.value, got)
		}
	}
}
