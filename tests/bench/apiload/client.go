package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"time"
)

const (
	// The number of HTTP/2 connections is rounded up so that each server has the same number.
	minConnections = 4
	// Bounds every request, including watches.
	requestTimeout = 10 * time.Minute
	// Keeps a worker from spinning while a server is unreachable.
	pauseAfterError = 20 * time.Millisecond
	maxErrorBytes   = 300
	mergePatch      = "application/merge-patch+json"
)

// client sends the i-th request of a load on the i-th of its connections, round-robin. Safe for concurrent use.
// Methods that return false record the reason in failures.
type client struct {
	servers     []string
	tls         *tls.Config
	connections []connection
	encoding    encoding
	failures    failures
}

type connection struct {
	server string
	http   *http.Client
}

type request struct {
	method, path, accept, contentType string
	body                              []byte
	headers                           map[string]string
}

// statusError is a response that is not a success in the accepted media type.
type statusError struct {
	code int
	text string
}

func (e statusError) Error() string { return e.text }

func connect(kubeconfig string, servers []string, format encoding) (*client, error) {
	config, err := tlsConfig(kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("kubeconfig %s: %w", kubeconfig, err)
	}
	c := &client{servers: servers, tls: config, encoding: format}
	for len(c.connections) < minConnections {
		for _, server := range servers {
			c.connections = append(c.connections, newConnection(server, config.Clone(), requestTimeout))
		}
	}
	return c, nil
}

func newConnection(server string, config *tls.Config, timeout time.Duration) connection {
	transport := &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true, DisableCompression: true}
	return connection{server, &http.Client{Timeout: timeout, Transport: transport}}
}

// as returns a client of the i-th simulated node, with one connection to the i-th server. Its requests end with their context.
func (c *client) as(certificate tls.Certificate, i int) *client {
	config := c.tls.Clone()
	config.Certificates = []tls.Certificate{certificate}
	via := newConnection(c.servers[i%len(c.servers)], config, 0)
	transport := via.http.Transport.(*http.Transport)
	// Without the limit, concurrent first requests would each open a connection.
	transport.DialContext, transport.MaxConnsPerHost = dialerOf(i).DialContext, 1
	return &client{connections: []connection{via}}
}

func (c *client) close() {
	for _, each := range c.connections {
		each.http.CloseIdleConnections()
	}
}

func tlsConfig(kubeconfig string) (*tls.Config, error) {
	text, err := os.ReadFile(kubeconfig)
	if err != nil {
		return nil, err
	}
	data := map[string][]byte{}
	for _, match := range regexp.MustCompile(`([a-z-]+)-data: *"?([^\s"]+)`).FindAllSubmatch(text, -1) {
		if data[string(match[1])], err = base64.StdEncoding.DecodeString(string(match[2])); err != nil {
			return nil, err
		}
	}
	certificate, err := tls.X509KeyPair(data["client-certificate"], data["client-key"])
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(data["certificate-authority"])
	return &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{certificate}}, nil
}

func (c *client) create(i int, path string, m manifest) bool {
	return c.post(i, path, c.encoding.encode(m))
}

func (c *client) post(i int, path string, body []byte) bool {
	return c.call(i, request{method: http.MethodPost, path: path, contentType: c.encoding.mediaType, body: body})
}

func (c *client) postJSON(i int, path, body string) bool {
	return c.call(i, request{method: http.MethodPost, path: path, contentType: jsonMediaType, body: []byte(body)})
}

// patch sends JSON with either encoding, because patches have no protobuf form.
func (c *client) patch(i int, path, body string) bool {
	return c.call(i, request{method: http.MethodPatch, path: path, contentType: mergePatch, body: []byte(body)})
}

func (c *client) get(i int, path string) bool {
	return c.call(i, request{method: http.MethodGet, path: path})
}

func (c *client) delete(i int, path string) bool {
	return c.call(i, request{method: http.MethodDelete, path: path})
}

func (c *client) call(i int, r request) bool {
	r.accept = c.encoding.mediaType
	return c.succeeded(c.discard(context.Background(), i, r))
}

// succeeded records the error, if there is one.
func (c *client) succeeded(err error) bool {
	if err != nil {
		c.failures.add(err)
		time.Sleep(pauseAfterError)
	}
	return err == nil
}

// discard reads the response without decoding it.
func (c *client) discard(ctx context.Context, i int, r request) error {
	body, err := c.send(ctx, i, r)
	if err == nil {
		_, err = io.Copy(io.Discard, body)
		body.Close()
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", r.method, r.path, err)
	}
	return nil
}

func (c *client) decode(ctx context.Context, r request, into any) error {
	r.accept = jsonMediaType
	body, err := c.send(ctx, 0, r)
	if err == nil {
		defer body.Close()
		err = json.NewDecoder(body).Decode(into)
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", r.method, r.path, err)
	}
	return nil
}

// send returns the body of a successful response in the accepted media type.
func (c *client) send(ctx context.Context, i int, r request) (io.ReadCloser, error) {
	via := c.connections[i%len(c.connections)]
	outgoing, err := http.NewRequestWithContext(ctx, r.method, via.server+r.path, bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	for name, value := range r.headers {
		outgoing.Header.Set(name, value)
	}
	if r.accept != "" {
		outgoing.Header.Set("Accept", r.accept)
	}
	if r.contentType != "" {
		outgoing.Header.Set("Content-Type", r.contentType)
	}
	response, err := via.http.Do(outgoing)
	if err != nil {
		return nil, err
	}
	received := response.Header.Get("Content-Type")
	if response.StatusCode < http.StatusMultipleChoices && strings.HasPrefix(received, r.accept) {
		return response.Body, nil
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(response.Body, maxErrorBytes))
	return nil, statusError{response.StatusCode, fmt.Sprintf("%s (%s): %q", response.Status, received, text)}
}
