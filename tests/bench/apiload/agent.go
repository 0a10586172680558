package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	statusInterval = 5 * time.Minute
	writeTimeout   = 10 * time.Second
	strategicPatch = "application/strategic-merge-patch+json"
	nodeImages     = 20
	rootCAName     = "kube-root-ca.crt"
)

// distribution holds what differs between the agents of Kvorum and those of upstream.
type distribution interface {
	// join returns the client certificates of the node's kubelet and service proxy.
	join(number int) (kubelet, proxy tls.Certificate, err error)
	// watches returns the collections that each agent follows, apart from its own pods.
	watches(node string) []collection
	// keepConnections maintains an agent's connections other than its API clients, until the context ends.
	keepConnections(ctx context.Context, a *agent)
}

// fleet is the set of simulated agents. Safe for concurrent use after all have joined.
type fleet struct {
	admin        *client
	distribution distribution
	agents       []*agent
	writes       recorder
	// The number of watches and tunnels that should be open, but are not.
	disconnected atomic.Int64
	readyPods    atomic.Int64
	// The time at which each pod that awaits its binding was created, by name.
	unbound  sync.Map
	bindings recorder
}

// agent acts as the kubelet and service proxy of one node, with its own credentials and connections.
type agent struct {
	fleet          *fleet
	number         int
	name           string
	kubelet, proxy *client
	identity       tls.Certificate
	podCIDR        netip.Prefix
	// A kubelet reports one pod at a time.
	reporting sync.Mutex
}

// join registers the node, and renews its lease and reports its status until the context ends.
func (f *fleet) join(ctx context.Context, number int) error {
	a := &agent{fleet: f, number: number, name: nodeName(number)}
	kubelet, proxy, err := f.distribution.join(number)
	if err != nil {
		return err
	}
	a.identity, a.kubelet, a.proxy = kubelet, f.admin.as(kubelet, number), f.admin.as(proxy, number)
	if err := a.write(ctx, http.MethodPost, nodesPath, jsonMediaType, a.nodeBody()); err != nil {
		return err
	}
	if err := a.write(ctx, http.MethodPost, leasesPath, jsonMediaType, string(encodeJSON(lease(number)))); err != nil {
		return err
	}
	f.agents[number] = a
	go a.every(ctx, renewInterval, a.renewLease)
	go a.every(ctx, statusInterval, a.reportStatus)
	f.distribution.keepConnections(ctx, a)
	return nil
}

// every spreads the agents' calls evenly over the interval, and repeats a call that fails.
func (a *agent) every(ctx context.Context, interval time.Duration, call func(context.Context) error) {
	for wait := interval * time.Duration(a.number) / time.Duration(len(a.fleet.agents)); pause(ctx, wait); wait = interval {
		retry(ctx, func() error { return call(ctx) })
	}
}

func (a *agent) write(ctx context.Context, method, path, contentType, body string) error {
	return a.fleet.write(ctx, a.kubelet, request{method: method, path: path, contentType: contentType, body: []byte(body)})
}

// write records the latency of the request, even if it fails.
func (f *fleet) write(ctx context.Context, via *client, r request) error {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	defer f.writes.since(time.Now())
	r.accept = jsonMediaType
	return via.discard(ctx, 0, r)
}

func (a *agent) renewLease(ctx context.Context) error {
	return a.write(ctx, http.MethodPatch, leasesPath+"/"+a.name, mergePatch, renewal())
}

// reportStatus leaves the value of the Ready condition, so that a node that was once NotReady stays so.
func (a *agent) reportStatus(ctx context.Context) error {
	return a.write(ctx, http.MethodPatch, nodesPath+"/"+a.name+"/status", strategicPatch,
		fmt.Sprintf(`{"status":{"conditions":[{"type":"Ready","lastHeartbeatTime":%q}]}}`, timestamp()))
}

func timestamp() string { return time.Now().UTC().Format(time.RFC3339) }

// nodeAddress is in the range that tests/differential/pair routes to the spare host, in whose network namespace this program runs.
func nodeAddress(number int) string { return fmt.Sprintf("10.200.%d.%d", number/250, 1+number%250) }

func dialerOf(number int) *net.Dialer {
	return &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(nodeAddress(number))}}
}

// nodeBody has the size of a real Node.
func (a *agent) nodeBody() string {
	var conditions, images []string
	for _, name := range []string{"MemoryPressure", "DiskPressure", "PIDPressure", "Ready"} {
		status := "False"
		if name == "Ready" {
			status = "True"
		}
		conditions = append(conditions, fmt.Sprintf(
			`{"type":%q,"status":%q,"reason":"Simulated","message":"the node is simulated","lastHeartbeatTime":%q,"lastTransitionTime":%[3]q}`,
			name, status, timestamp()))
	}
	for i := range nodeImages {
		images = append(images, fmt.Sprintf(`{"names":["registry.example/shop/app%d@sha256:%064x","registry.example/shop/app%[1]d:1"],"sizeBytes":50000000}`, i, i))
	}
	const capacity = `{"cpu":"8","memory":"32Gi","ephemeral-storage":"100Gi","pods":"110"}`
	return fmt.Sprintf(`{"metadata":{"name":%[1]q,
  "labels":{%[2]q:%[1]q,%[3]q:%[4]q,"kubernetes.io/os":"linux","kubernetes.io/arch":"amd64"},
  "annotations":{"flannel.alpha.coreos.com/backend-type":"vxlan","flannel.alpha.coreos.com/public-ip":%[5]q,
    "flannel.alpha.coreos.com/kube-subnet-manager":"true",
    "flannel.alpha.coreos.com/backend-data":"{\"VNI\":1,\"VtepMAC\":\"02:00:00:00:%02[6]x:%02[7]x\"}"}},
 "status":{"capacity":%[8]s,"allocatable":%[8]s,"conditions":[%[9]s],"images":[%[10]s],
  "addresses":[{"type":"InternalIP","address":%[5]q},{"type":"Hostname","address":%[1]q}],
  "daemonEndpoints":{"kubeletEndpoint":{"Port":10250}},
  "nodeInfo":{"machineID":"%032[11]x","systemUUID":"%032[11]x","bootID":"%032[11]x","kernelVersion":"6.12.0","osImage":"Debian",
    "containerRuntimeVersion":"containerd://2.1.0","kubeletVersion":"v1.34.3","operatingSystem":"linux","architecture":"amd64"}}}`,
		a.name, hostnameLabel, simulatedLabel, simulatedValue, nodeAddress(a.number), a.number/256, a.number%256,
		capacity, strings.Join(conditions, ","), strings.Join(images, ","), a.number)
}

// runPods reports each pod that is bound to the node as Ready.
func (a *agent) runPods(ctx context.Context, podCIDR string) {
	var err error
	if a.podCIDR, err = netip.ParsePrefix(podCIDR); err != nil {
		// Upstream runs without an allocator.
		a.podCIDR = netip.MustParsePrefix(fmt.Sprintf("10.%d.%d.0/24", 66+a.number/256, a.number%256))
	}
	seen, address := map[string]bool{}, a.podCIDR.Addr().Next()
	start := func(pod item) {
		name := pod.Metadata.Name
		if seen[name] || pod.Metadata.Labels[roundLabel] != scaleRound {
			return
		}
		seen[name] = true
		if created, found := a.fleet.unbound.LoadAndDelete(name); found {
			a.fleet.bindings.since(created.(time.Time))
		}
		if address = address.Next(); !a.podCIDR.Contains(address.Next()) {
			address = a.podCIDR.Addr().Next().Next()
		}
		go a.reportRunning(ctx, name, address)
	}
	pods := collection{path: "/api/v1/pods?fieldSelector=spec.nodeName%3D" + a.name, encoding: encodings["json"]}
	pods.onEvent = func(frame []byte) {
		var event struct{ Object item }
		if json.Unmarshal(frame, &event) == nil {
			start(event.Object)
		}
	}
	pods.onItem = start
	a.follow(ctx, pods)
}

func (a *agent) reportRunning(ctx context.Context, pod string, address netip.Addr) {
	a.reporting.Lock()
	defer a.reporting.Unlock()
	var conditions []string
	for _, name := range []string{"PodReadyToStartContainers", "Initialized", "ContainersReady", "Ready"} {
		conditions = append(conditions, fmt.Sprintf(`{"type":%q,"status":"True","lastTransitionTime":%q}`, name, timestamp()))
	}
	body := fmt.Sprintf(`{"status":{"phase":"Running","podIP":%[1]q,"podIPs":[{"ip":%[1]q}],"hostIP":%[2]q,"hostIPs":[{"ip":%[2]q}],
 "startTime":%[3]q,"conditions":[%[4]s],"containerStatuses":[{"name":"app","ready":true,"started":true,"restartCount":0,"image":"nginx",
 "imageID":"nginx@sha256:%064[5]x","containerID":"containerd://%064[5]x","state":{"running":{"startedAt":%[3]q}}}]}}`,
		address, nodeAddress(a.number), timestamp(), strings.Join(conditions, ","), time.Now().UnixNano())
	retry(ctx, func() error { return a.write(ctx, http.MethodPatch, podsPath+"/"+pod+"/status", strategicPatch, body) })
	a.fleet.readyPods.Add(1)
}
