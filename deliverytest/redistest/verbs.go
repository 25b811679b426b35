package redistest

import (
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file says what the proxy makes of each command.

// A role is a kind of command.
type role int

const (
	housekeeping role = iota // it is no step
	query
	write // it may change keys
	publish
	unsupported // it ends the test
)

// A cmd is a command of a client.
type cmd struct {
	// words is what the server gets. verb is the first word that the client has sent, in upper case.
	words []string
	verb  string
	role  role
	db    int
	keys  []key
	// whyUnsupported says why it is unsupported.
	whyUnsupported string
}

var (
	brokerVerbs = strings.Fields(`BLPOP BRPOP BRPOPLPUSH BLMOVE BLMPOP BZPOPMIN BZPOPMAX BZMPOP
		XREAD XREADGROUP XGROUP XACK XACKDEL XCLAIM XAUTOCLAIM XPENDING SUBSCRIBE PSUBSCRIBE SSUBSCRIBE`)
	// forbidden matches the commands that reach beyond the run, or would disturb the proxy. So does any that the server flags as admin.
	forbidden = regexp.MustCompile(`^(?:SHUTDOWN|REPLICAOF|SLAVEOF|FAILOVER|MIGRATE|MODULE|DEBUG|ACL|SWAPDB|WAITAOF|` +
		`CONFIG (?:SET|REWRITE)|CLIENT (?:KILL|PAUSE|REPLY)|SCRIPT DEBUG)\b`)
	// tuning matches the settings that a service may make as it starts, and that it can do without in a test.
	tuning = regexp.MustCompile(`(?i)^(?:maxmemory.*|notify-keyspace-events|timeout|tcp-keepalive|slowlog-.*)$`)
)

const asBroker = "the service uses Redis as a broker (%s), which is not supported. " +
	"Test its handler as a function, and let a fake that calls Process.Publish stand for what it sends"

// parse returns the command with the given words, for a client that has selected db and dials addr.
func (s *server) parse(words []string, db int, addr *net.TCPAddr) (c cmd, err error) {
	c = cmd{words: words, verb: strings.ToUpper(words[0]), db: db}
	switch other := substitute(words, addr); {
	case slices.Contains(brokerVerbs, c.verb):
		c.role = unsupported
		c.whyUnsupported = fmt.Sprintf(asBroker, c.verb)
	case c.verb == "SENTINEL":
		c.role = unsupported
		c.whyUnsupported = "a client takes Redis for a Sentinel, which is not supported. " +
			"Give it redistest.Addr as the address of a single server"
	case other != nil:
		c.words = other
	case c.verb == "CLIENT", c.verb == "CONFIG": // Redis 6 flags all of their subcommands as admin
	case c.verb == "PUBLISH" || c.verb == "SPUBLISH":
		if len(words) == 3 {
			c.role = publish
		}
	default:
		s.mu.Lock()
		defer s.mu.Unlock()
		err = s.lookUp(&c)
	}
	if slices.ContainsFunc(c.keys, func(k key) bool { return strings.HasPrefix(k.name, "asynq:") }) {
		c.role = unsupported
		c.whyUnsupported = fmt.Sprintf(asBroker, "asynq")
	}
	return c, err
}

// lookUp asks the server for the role and the keys of c. The caller holds s.mu.
func (s *server) lookUp(c *cmd) error {
	flags, isKnown := s.flags[c.verb]
	if !isKnown {
		info, err := s.admin.do("COMMAND", "INFO", c.verb)
		if err != nil {
			return err
		}
		if len(info.items) == 1 && len(info.items[0].items) > 2 { // it is null for an unknown verb
			flags = info.items[0].items[2].texts()
		}
		s.flags[c.verb] = flags
	}
	switch {
	case slices.Contains(flags, "admin"):
		c.words = denial(c.verb)
		return nil
	case slices.Contains(flags, "readonly"), c.isScript() && strings.HasSuffix(c.verb, "_RO"):
		c.role = query
	case slices.Contains(flags, "write"), c.isScript():
		c.role = write
	default:
		return nil
	}
	names, err := s.admin.ask(append([]string{"COMMAND", "GETKEYS"}, c.words...)...) // that fails if there are none
	for _, name := range names.texts() {
		c.keys = append(c.keys, key{c.db, name})
	}
	return err
}

// substitute returns what the server gets in place of a command that the proxy answers itself, or nil.
// A script makes that answer, so that it also has its place in a transaction.
func substitute(words []string, addr *net.TCPAddr) []string {
	switch head := strings.ToUpper(strings.Join(words[:min(2, len(words))], " ")); {
	case strings.HasPrefix(head, "AUTH "), head == "READONLY", head == "READWRITE",
		head == "CONFIG SET" && len(words) == 4 && tuning.MatchString(words[2]):
		return respondWith(`redis.status_reply('OK')`)
	case strings.HasPrefix(head, "HELLO ") && len(words) >= 5:
		at := slices.IndexFunc(words[:len(words)-2], func(w string) bool { return strings.EqualFold(w, "AUTH") })
		if at > 0 {
			return slices.Concat(words[:at], words[at+3:])
		}
	case strings.HasPrefix(head, "WAIT "): // as if that many replicas had the data
		return respondWith(`tonumber(ARGV[1])`, words[1])
	case slices.Equal(words, []string{"cluster", "slots"}):
		// That is the cluster client of go-redis, which needs a node. rueidis asks in upper case, and takes the error for a single server.
		return respondWith(`{{0, 16383, {ARGV[1], tonumber(ARGV[2]), 'deliverytest'}}}`,
			addr.IP.String(), strconv.Itoa(addr.Port))
	case forbidden.MatchString(head):
		return denial(forbidden.FindString(head))
	}
	return nil
}

func respondWith(expression string, args ...string) []string {
	return append([]string{"EVAL", "return " + expression, "0"}, args...)
}

func denial(what string) []string {
	return respondWith(`redis.error_reply(ARGV[1])`,
		"ERR deliverytest: "+what+" is not allowed, since a test may change only the keys of its run")
}

func (c cmd) isScript() bool {
	return slices.Contains([]string{"EVAL", "EVALSHA", "FCALL"}, strings.TrimSuffix(c.verb, "_RO"))
}

// dbAfter returns the database that is selected after c. It needs no reply, which a queued command does not have yet.
func (c cmd) dbAfter() int {
	if c.verb != "SELECT" || len(c.words) != 2 {
		return c.db
	}
	db, _ := strconv.Atoi(c.words[1])
	isCanonical := strconv.Itoa(db) == c.words[1]
	exists := 0 <= db && db < databases
	if !isCanonical || !exists { // The server refuses such a SELECT, even that of "03".
		return c.db
	}
	return db
}

// takesKey reports whether c sets a key only if there is none.
func (c cmd) takesKey() bool {
	isNX := func(word string) bool { return strings.EqualFold(word, "NX") }
	return len(c.keys) == 1 && (c.verb == "SETNX" ||
		c.verb == "SET" && len(c.words) > 3 && slices.ContainsFunc(c.words[3:], isNX))
}

// use returns what c has done with a key that it has not changed.
func (c cmd) use() use {
	if c.role == write {
		return contested
	}
	return read
}
