package servers

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
)

// rabbitServer is the server's own script. What stands in PATH is a wrapper that changes the user.
const rabbitServer = "/usr/lib/rabbitmq/bin/rabbitmq-server"

// hostsPerNode is the number of virtual hosts that a shared server starts with. Adding
// one later would take rabbitmqctl, which starts almost as slowly as a server.
const hostsPerNode = 8

// shared is the state of the servers that the tests of this process share.
var shared struct {
	sync.Mutex
	unused    []string    // the URLs of the virtual hosts that no test has taken
	lifelines []io.Closer // kept from the garbage collector, which would close them
}

// RabbitMQ returns the URL of an empty virtual host, on a server that runs until the test
// binary ends. If AMQP_URL is set, it returns that instead.
func RabbitMQ(t *testing.T) string {
	t.Helper()
	if url := os.Getenv("AMQP_URL"); url != "" {
		return url
	}
	if _, err := os.Stat(rabbitServer); err != nil {
		return missing(t, "RabbitMQ")
	}
	shared.Lock()
	defer shared.Unlock()
	if len(shared.unused) == 0 {
		var hosts []string
		for i := range hostsPerNode {
			hosts = append(hosts, "test"+strconv.Itoa(i))
		}
		r := newRabbit(t, "", hosts)
		lifeline, _ := r.start(t)
		shared.lifelines = append(shared.lifelines, lifeline)
		for _, host := range hosts {
			shared.unused = append(shared.unused, r.url()+host)
		}
	}
	url := shared.unused[0]
	shared.unused = shared.unused[1:]
	return url
}

// A RabbitNode is a RabbitMQ server that belongs to one test.
type RabbitNode struct {
	URL string
	// Kill sends SIGKILL to the server. Start starts it again with the same data and port.
	Kill, Start func()
}

// StartRabbitMQ starts a server with the given rabbitmq.conf, for a test that needs its own
// settings or restarts it. It returns nil if RabbitMQ is not installed.
func StartRabbitMQ(t *testing.T, config string) *RabbitNode {
	t.Helper()
	if _, err := os.Stat(rabbitServer); err != nil {
		return nil
	}
	r := newRabbit(t, config, nil)
	t.Cleanup(func() { os.RemoveAll(r.dir) })
	var kill func()
	node := &RabbitNode{
		URL:  r.url(),
		Kill: func() { kill() },
		Start: func() {
			_, kill = r.start(t)
			t.Cleanup(kill)
		},
	}
	node.Start()
	return node
}

// A rabbit is the folder and the settings of a server.
type rabbit struct {
	as    account
	dir   string
	port  int
	env   []string
	hosts []string // the virtual hosts
}

// newRabbit prepares a server that has the given virtual hosts, or else the default one.
func newRabbit(t *testing.T, config string, hosts []string) *rabbit {
	t.Helper()
	r := &rabbit{port: freePort(t), hosts: []string{"/"}}
	r.as, r.dir = accountAndFolder(t, "rabbitmq")
	file := func(name, text string) string {
		path := filepath.Join(r.dir, name)
		if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		return path
	}
	if len(hosts) > 0 {
		r.hosts = hosts
		config += "\nload_definitions = " + file("definitions.json", definitions(t, hosts))
	}
	names := strconv.Itoa(freePort(t))
	r.env = []string{
		"HOME=" + r.dir, "RABBITMQ_NODENAME=test" + names + "@localhost", "RABBITMQ_NODE_IP_ADDRESS=127.0.0.1",
		"RABBITMQ_NODE_PORT=" + strconv.Itoa(r.port), "RABBITMQ_DIST_PORT=" + strconv.Itoa(freePort(t)),
		"RABBITMQ_MNESIA_BASE=" + filepath.Join(r.dir, "data"), "RABBITMQ_LOG_BASE=" + filepath.Join(r.dir, "log"),
		"RABBITMQ_CONFIG_FILE=" + file("rabbitmq.conf", config+"\n"), "RABBITMQ_ENABLED_PLUGINS_FILE=" + file("plugins", "[]."),
		"RABBITMQ_CONF_ENV_FILE=" + file("env", ""), "ERL_EPMD_PORT=" + names, "ERL_EPMD_ADDRESS=127.0.0.1",
	}
	return r
}

// definitions returns the JSON that creates the virtual hosts, and the user guest with all permissions in them.
func definitions(t *testing.T, hosts []string) string {
	type object = map[string]string
	lists := map[string][]object{"users": {{"name": "guest", "password": "guest", "tags": ""}}}
	for _, host := range hosts {
		lists["vhosts"] = append(lists["vhosts"], object{"name": host})
		lists["permissions"] = append(lists["permissions"], object{"user": "guest", "vhost": host, "configure": ".*", "read": ".*", "write": ".*"})
	}
	text, err := json.Marshal(lists)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func (r *rabbit) url() string { return "amqp://guest:guest@" + address(r.port) + "/" }

// supervise runs the server $0 until its own input ends, as it does with the test binary, even
// after a panic. It then removes the folder $1 and kills its process group. It starts Erlang's
// name server too, because the one that Erlang would start leaves the group.
const supervise = `
until epmd -names >/dev/null 2>&1; do epmd & sleep 0.2; done
"$0" &
read -r line
rm -rf "$1"
kill -s KILL 0`

// start starts the server, and waits until a client can use each virtual host. The server
// ends when lifeline is closed, or when kill is called, which leaves its data.
func (r *rabbit) start(t *testing.T) (lifeline io.Closer, kill func()) {
	t.Helper()
	cmd, log := r.as.command(t, r.env, "sh", "-c", supervise, rabbitServer, r.dir)
	lifeline, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	return lifeline, start(t, "RabbitMQ", cmd, log, func() error {
		for _, host := range r.hosts {
			if err := openAMQP(address(r.port), host); err != nil {
				return err
			}
		}
		return nil
	})
}
