package env

import (
	"context"
	"log"
	"net"
	"net/http"
	"os"
	"time"
)

// Customer places an order through the listener that it returns, and shuts the server down once the
// broker has the event. It fails the program if the event is not sent while the server runs.
func Customer(server *http.Server) (net.Listener, <-chan struct{}) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	Check(err)
	done := make(chan struct{})
	go func() {
		defer close(done)
		response, err := http.Get("http://" + listener.Addr().String() + "/?id=" + os.Getenv("ORDER"))
		Check(err)
		Check(response.Body.Close())
		awaitEvent(os.Getenv("ORDER"))
		Check(server.Shutdown(context.Background()))
	}()
	return listener, done
}

func awaitEvent(order string) {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	stream, err := JetStream().Stream(ctx, "shop")
	Check(err)
	for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		if last, err := stream.GetLastMsgForSubject(ctx, "shop.placed"); err == nil && string(last.Data) == order {
			return
		}
	}
	log.Fatal("no event was sent while the server ran")
}
