package main

import (
	"crypto/tls"
	"crypto/x509"
	"log"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
)

// tlsLayer connects the nodes by mutual TLS 1.3, with the certificates that the benchmark has issued.
type tlsLayer struct {
	net.Listener
	advertised net.Addr
	config     *tls.Config
}

func listenTLS(folder, id, listen, advertise string) tlsLayer {
	certificate, err := tls.LoadX509KeyPair(filepath.Join(folder, id+".crt"), filepath.Join(folder, id+".key"))
	must(err)
	authority, err := os.ReadFile(filepath.Join(folder, "ca.crt"))
	must(err)
	trusted := x509.NewCertPool()
	if !trusted.AppendCertsFromPEM(authority) {
		log.Fatal("ca.crt has no certificate")
	}

	config := &tls.Config{
		Certificates: []tls.Certificate{certificate},
		RootCAs:      trusted,
		ClientCAs:    trusted,
		ClientAuth:   tls.RequireAndVerifyClientCert,
		ServerName:   "localhost",
		MinVersion:   tls.VersionTLS13,
	}
	listener, err := tls.Listen("tcp", listen, config)
	must(err)
	advertised, err := net.ResolveTCPAddr("tcp", advertise)
	must(err)
	return tlsLayer{listener, advertised, config}
}

func (l tlsLayer) Addr() net.Addr { return l.advertised }

func (l tlsLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	return tls.DialWithDialer(&net.Dialer{Timeout: timeout}, "tcp", string(address), l.config)
}
