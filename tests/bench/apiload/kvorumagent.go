package main

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"time"
)

const (
	// The token of tests/differential/pair.
	joinToken    = "pair"
	tunnelPing   = 15 * time.Second
	tunnelRedial = 5 * time.Second
	// A kubelet reads the CA of its pods at this interval.
	rootCAInterval = 30 * time.Second
	// An agent checks the server that it uses at the first interval, and the others or an only server at the second.
	activeCheckInterval = 500 * time.Millisecond
	otherCheckInterval  = 3 * time.Second
)

// A masked WebSocket ping without a payload.
var pingFrame = []byte{0x89, 0x80, 1, 2, 3, 4}

// kvorumAgents join with the token, and keep a tunnel and a health check to each server.
type kvorumAgents struct{ admin *client }

func (k kvorumAgents) join(number int) (kubelet, proxy tls.Certificate, err error) {
	node := nodeName(number)
	host := k.admin.as(tls.Certificate{}, number)
	defer host.close()
	if kubelet, err = requestCertificate(host, "client-kubelet.crt", node); err != nil {
		return
	}
	certified := k.admin.as(kubelet, number)
	defer certified.close()
	if _, err = requestCertificate(certified, "serving-kubelet.crt", node); err != nil {
		return
	}
	proxy, err = requestCertificate(certified, "client-kube-proxy.crt", node)
	return
}

func requestCertificate(via *client, name, node string) (tls.Certificate, error) {
	return certify(node, "", func(csr []byte) ([]byte, error) {
		ctx, cancel := context.WithTimeout(context.Background(), preparationTimeout)
		defer cancel()
		body, err := via.send(ctx, 0, request{method: http.MethodPost, path: "/v1-k3s/" + name, body: csr, headers: map[string]string{
			"Authorization":     "Basic " + base64.StdEncoding.EncodeToString([]byte("node:"+joinToken)),
			"k3s-Node-Name":     node,
			"k3s-Node-Password": "password-of-" + node,
		}})
		if err != nil {
			return nil, err
		}
		defer body.Close()
		return io.ReadAll(body)
	})
}

func (kvorumAgents) watches(string) []collection {
	var all []collection
	for _, path := range []string{
		"/api/v1/nodes",
		"/api/v1/namespaces",
		"/api/v1/services",
		"/apis/discovery.k8s.io/v1/endpointslices",
		"/apis/networking.k8s.io/v1/networkpolicies",
		slicesPath + "?fieldSelector=metadata.name%3Dkubernetes",
		"/api/v1/namespaces/kube-system/configmaps?fieldSelector=metadata.name%3Dcoredns",
		"/api/v1/namespaces/kube-system/configmaps?fieldSelector=metadata.name%3Dcoredns-custom",
	} {
		all = append(all, collection{path: path, asProxy: true, encoding: encodings["json"]})
	}
	return all
}

func (k kvorumAgents) keepConnections(ctx context.Context, a *agent) {
	go a.every(ctx, rootCAInterval, func(ctx context.Context) error {
		_ = a.kubelet.discard(ctx, 0, request{method: http.MethodGet, path: configMapsPath + "/" + rootCAName}) // Denied until a pod is bound.
		return nil
	})
	config := k.admin.tls.Clone()
	config.Certificates = []tls.Certificate{a.identity}
	// A WebSocket needs HTTP/1.1, which is the default with a TLS configuration.
	plain := &http.Client{Transport: &http.Transport{TLSClientConfig: config, DialContext: dialerOf(a.number).DialContext}}
	for _, server := range k.admin.servers {
		interval := otherCheckInterval
		if len(k.admin.servers) > 1 && server == a.kubelet.connections[0].server {
			interval = activeCheckInterval
		}
		check := &client{connections: []connection{{server, plain}}}
		go a.every(ctx, interval, func(ctx context.Context) error {
			return check.discard(ctx, 0, request{method: http.MethodGet, path: "/ping"})
		})
		a.fleet.disconnected.Add(1)
		go func() {
			for ctx.Err() == nil {
				retry(ctx, func() error { return holdTunnel(ctx, plain, server, a.fleet) })
				pause(ctx, tunnelRedial)
			}
		}()
	}
}

// holdTunnel returns nil when an established tunnel has closed.
func holdTunnel(ctx context.Context, via *http.Client, server string, f *fleet) error {
	upgrade, err := http.NewRequestWithContext(ctx, http.MethodGet, server+"/v1-k3s/connect", nil)
	if err != nil {
		return err
	}
	upgrade.Header = http.Header{
		"Connection": {"Upgrade"}, "Upgrade": {"websocket"}, "Sec-Websocket-Version": {"13"},
		"Sec-Websocket-Key": {base64.StdEncoding.EncodeToString(make([]byte, 16))},
	}
	response, err := via.Do(upgrade)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	wire, upgraded := response.Body.(io.ReadWriter)
	if !upgraded {
		return errors.New(response.Status)
	}
	f.disconnected.Add(-1)
	defer f.disconnected.Add(1)
	open, closed := context.WithCancel(ctx)
	go func() {
		defer closed()
		_, _ = io.Copy(io.Discard, wire)
	}()
	for err == nil && pause(open, tunnelPing) {
		_, err = wire.Write(pingFrame)
	}
	return nil
}
