package op

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"math/big"
	"net"
	"sync"
	"time"
)

// certificate returns the self-signed TLS certificate that the proxies present. A program in the
// sandbox accepts the certificate for any host name. The private key is generated on first use, and
// never leaves the memory of the test process.
var certificate = sync.OnceValue(func() tls.Certificate {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		panic(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1),
		DNSNames:     []string{"deliverytest"},
		NotAfter:     time.Now().AddDate(1, 0, 0),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		panic(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
})

// Fingerprint returns the SHA-256 checksum of the certificate that [EndTLS] presents. A program in
// the sandbox recognizes the certificate by this checksum.
func Fingerprint() [32]byte { return sha256.Sum256(certificate().Certificate[0]) }

// EndTLS terminates TLS on conn, on which a program in the sandbox has begun a TLS handshake. It
// returns the connection from which the proxy reads plain text.
func EndTLS(conn net.Conn) net.Conn { return tls.Server(conn, TLSConfig()) }

// TLSConfig returns the configuration of [EndTLS], for a library that terminates TLS by itself.
func TLSConfig() *tls.Config {
	return &tls.Config{Certificates: []tls.Certificate{certificate()}, SessionTicketsDisabled: true}
}

// A SandboxReporter is a [Gate] that knows whether its process runs in the sandbox.
type SandboxReporter interface {
	// IsSandboxed is called through the function [TrustsCertificate].
	IsSandboxed() bool
}

// TrustsCertificate reports whether the process behind g accepts the certificate of [EndTLS]. The
// code of an in-process test does not, and neither does a prebuilt binary. The caller must hold no
// lock, because g takes the engine's lock.
func TrustsCertificate(g Gate) bool {
	reporter, ok := g.(SandboxReporter)
	return ok && reporter.IsSandboxed()
}
