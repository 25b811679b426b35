package sqstest

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"strconv"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/temporary"
)

// This file finds or starts the moto that all runs of a test binary share.

const (
	// variable names the environment variable that may hold the URL of a running moto.
	variable = "DELIVERYTEST_SQS"
	// howToInstall is the advice that ends the error for a machine without a working server.
	howToInstall = `Install moto 5.1 or later, as with "pipx install 'moto[server]'", or set ` + variable +
		" to the URL of a running moto, such as http://127.0.0.1:5000"
)

// findEndpoint returns the URL of moto, without a path. isShared is true if the user runs that moto.
func findEndpoint() (endpoint string, isShared bool, err error) {
	named := os.Getenv(variable)
	if named == "" {
		endpoint, err = temporaryEndpoint()
		return endpoint, false, err
	}
	u, err := url.Parse(named)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return "", true, errors.New(variable + " must be a URL such as http://127.0.0.1:5000")
	}
	return u.Scheme + "://" + u.Host, true, nil
}

// temporaryEndpoint returns the URL of the moto that ends with the test binary. The first call starts it.
var temporaryEndpoint = sync.OnceValues(startMoto)

// startMoto starts moto_server, and returns its URL when it accepts connections. The server inherits no
// variables, and so no credentials.
func startMoto() (string, error) {
	binary := temporary.Find(nil, "moto_server")
	if binary == "" {
		return "", errors.New("moto_server is not in PATH. " + howToInstall)
	}
	port, err := command.ReserveFree()
	if err != nil {
		return "", err
	}
	defer port.Release()
	server, err := temporary.New(temporary.Config{Kind: "moto"})
	if err != nil {
		return "", err
	}
	address := command.Address(port.Number)
	isListening := func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	}
	if err := server.Start(isListening, binary, "-H", "127.0.0.1", "-p", strconv.Itoa(port.Number)); err != nil {
		return "", errors.Join(fmt.Errorf("%w\n%s", err, howToInstall), server.Stop())
	}
	return "http://" + address, nil
}

// warmedUp maps each endpoint to a function that has been wrapped in [sync.OnceValue] by [warmUp].
var warmedUp sync.Map

// warmUp checks once for each endpoint that it serves SQS and SNS, and keeps accounts apart. That also
// makes moto load its code for both, which would otherwise count toward a timeout of the service.
func warmUp(endpoint string) error {
	check, _ := warmedUp.LoadOrStore(endpoint, sync.OnceValue(func() error {
		a := newAccount(endpoint)
		var created struct{ QueueUrl string }
		err := a.sqs("CreateQueue", object{"QueueName": "deliverytest"}, &created)
		if err == nil {
			err = a.sqs("DeleteQueue", object{"QueueUrl": created.QueueUrl}, nil)
		}
		if err == nil && created.QueueUrl != endpoint+"/"+a.id+"/deliverytest" {
			err = errors.New("it does not give each run its own account. MOTO_ACCOUNT_ID must not be set for it")
		}
		if err == nil {
			_, err = a.sns(url.Values{"Action": {"ListTopics"}})
		}
		if err != nil {
			return fmt.Errorf("using moto at %s: %w. %s", endpoint, err, howToInstall)
		}
		return nil
	}))
	return check.(func() error)()
}
