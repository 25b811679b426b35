package main

import (
	"bytes"
	"io"
	"net"
	"sync/atomic"
)

// intercept returns the address of a proxy before the server, and a function that reports
// whether a payload has reached the proxy. Under the fault kill, the first payload gets no
// further, and nor does anything after it on the same connection.
//
// It serves any protocol that sends its payloads as they are.
func (r *run) intercept(server string) (address string, struck func() bool) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	r.check(err)
	r.later(func() { listener.Close() })
	var seen atomic.Bool
	hold := func() bool { return !seen.Swap(true) && r.fault == kill }
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go relay(client, server, hold)
		}
	}()
	return listener.Addr().String(), seen.Load
}

// relay connects a client with the server until either closes. It calls hold at each payload.
func relay(client net.Conn, server string, hold func() bool) {
	defer client.Close()
	upstream, err := net.Dial("tcp", server)
	if err != nil {
		return
	}
	defer upstream.Close()
	go func() {
		_, _ = io.Copy(client, upstream) // an error only ends the connection
		client.Close()
	}()
	var to io.Writer = upstream
	var recent []byte // a marker may begin in one read and end in the next
	buffer := make([]byte, 32<<10)
	for {
		n, err := client.Read(buffer)
		if err != nil {
			return
		}
		recent = append(recent[max(0, len(recent)-len(marker)+1):], buffer[:n]...)
		if bytes.Contains(recent, []byte(marker)) && hold() {
			to = io.Discard
		}
		if _, err := to.Write(buffer[:n]); err != nil {
			return
		}
	}
}
