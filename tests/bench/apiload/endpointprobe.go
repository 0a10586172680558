package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"time"
)

const (
	probeNodePort     = "30999"
	probePollInterval = 10 * time.Millisecond
	probeTimeout      = 30 * time.Second
)

// endpointProbe switches a Service between two listeners of this process, and observes a node's rules through the node port.
type endpointProbe struct {
	api       *client
	target    string
	listeners [2]net.Listener
	current   byte
}

// newEndpointProbe listens on the address from which this process reaches the node.
func newEndpointProbe(api *client, nodeAddress string) (*endpointProbe, error) {
	p := &endpointProbe{api: api, target: net.JoinHostPort(nodeAddress, probeNodePort)}
	route, err := net.Dial("udp", p.target)
	if err != nil {
		return nil, err
	}
	defer route.Close()
	own := route.LocalAddr().(*net.UDPAddr).IP.String()
	for i := range p.listeners {
		if p.listeners[i], err = net.Listen("tcp", net.JoinHostPort(own, "0")); err != nil {
			return nil, err
		}
		go respondWith(p.listeners[i], byte(i))
	}
	api.postJSON(0, servicesPath, `{"metadata":{"name":"probe"},"spec":{"type":"NodePort","ports":[{"port":80,"nodePort":`+probeNodePort+`}]}}`)
	api.postJSON(0, slicesPath, fmt.Sprintf(`{"metadata":{"name":"probe","labels":{"kubernetes.io/service-name":"probe"}},
 "addressType":"IPv4","endpoints":[{"addresses":[%q]}],%s}`, own, p.ports()))
	return p, p.awaitRules()
}

func respondWith(listener net.Listener, number byte) {
	for {
		connection, err := listener.Accept()
		if err != nil {
			return
		}
		_, _ = connection.Write([]byte{number})
		connection.Close()
	}
}

func (p *endpointProbe) ports() string {
	return fmt.Sprintf(`"ports":[{"name":"","port":%d}]`, p.listeners[p.current].Addr().(*net.TCPAddr).Port)
}

// switchEndpoint returns the time from the start of the write until a new connection reaches the other listener.
func (p *endpointProbe) switchEndpoint(ctx context.Context) (time.Duration, error) {
	begun := time.Now()
	p.current = 1 - p.current
	err := p.api.discard(ctx, 0, request{
		method: http.MethodPatch, path: slicesPath + "/probe", accept: jsonMediaType, contentType: mergePatch, body: []byte("{" + p.ports() + "}"),
	})
	if err == nil {
		err = p.awaitRules()
	}
	return time.Since(begun), err
}

func (p *endpointProbe) awaitRules() error {
	for begun := time.Now(); !p.reachesCurrent(); time.Sleep(probePollInterval) {
		if time.Since(begun) > probeTimeout {
			return fmt.Errorf("%s did not lead to the new endpoint within %v", p.target, probeTimeout)
		}
	}
	return nil
}

func (p *endpointProbe) reachesCurrent() bool {
	connection, err := net.DialTimeout("tcp", p.target, time.Second)
	if err != nil {
		return false
	}
	defer connection.Close()
	var number [1]byte
	_ = connection.SetDeadline(time.Now().Add(time.Second))
	count, _ := connection.Read(number[:])
	return count == 1 && number[0] == p.current
}
