package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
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
}

func connect(kubeconfig string, servers []string, format encoding) (*client, error) {
	config, err := tlsConfig(kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("kubeconfig %s: %w", kubeconfig, err)
	}
	c := &client{encoding: format}
	for len(c.connections) < minConnections {
		for _, server := range servers {
			transport := &http.Transport{TLSClientConfig: config.Clone(), ForceAttemptHTTP2: true, DisableCompression: true}
			c.connections = append(c.connections, connection{server, &http.Client{Timeout: requestTimeout, Transport: transport}})
		}
	}
	return c, nil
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

// call reads the response without decoding it.
func (c *client) call(i int, r request) bool {
	r.accept = c.encoding.mediaType
	body, err := c.send(context.Background(), i, r)
	if err == nil {
		_, err = io.Copy(io.Discard, body)
		body.Close()
	}
	if err != nil {
		c.failures.add(fmt.Errorf("%s %s: %w", r.method, r.path, err))
		time.Sleep(pauseAfterError)
	}
	return err == nil
}

// send returns the body of a successful response in the accepted media type.
func (c *client) send(ctx context.Context, i int, r request) (io.ReadCloser, error) {
	via := c.connections[i%len(c.connections)]
	outgoing, err := http.NewRequestWithContext(ctx, r.method, via.server+r.path, bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	outgoing.Header.Set("Accept", r.accept)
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
	return nil, fmt.Errorf("%s (%s): %q", response.Status, received, text)
}
