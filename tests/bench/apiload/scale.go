package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	scaleRound      = "scale"
	podsPerNode     = 30
	servicesPerNode = 6
	podsOfRealAgent = 110
	joiningAgents   = 3
	creatingClients = 16
	scaleTimeout    = 10 * time.Minute

	// The churn replaces one pod at this interval, at every size.
	churnInterval = 500 * time.Millisecond
	// The measurements last these multiples of a timed load.
	quietDurations = 3
	churnDurations = 6

	endpointChanges = 9
	// Longer than kube-proxy's minimum sync period, and no multiple of any other period.
	endpointChangePause = 1130 * time.Millisecond
	// A node that does not renew its lease after a restart is NotReady after this time.
	nodeGracePeriod = 55 * time.Second
)

// scale measures a cluster of simulated agents and one real agent. The hosts are the server and that agent.
type scale struct {
	*bench
	fleet    *fleet
	services int
	replaced int
}

func scaleCase(b *bench, nodes int) error {
	if len(b.hosts) != 2 || b.restart == "" {
		return errors.New("the case needs --restart, and --pids with a line for one server and a line for one agent")
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	nodes = b.scaled(nodes)
	s := &scale{bench: b, services: nodes * servicesPerNode}
	s.fleet = &fleet{admin: b.api, distribution: kvorumAgents{b.api}, agents: make([]*agent, nodes)}
	if b.labels.Cluster == upstream {
		s.fleet.distribution = upstreamAgents{b.api}
	}
	probe, err := s.prepareRealAgent()
	if err != nil {
		return err
	}
	for _, step := range []func(context.Context) error{
		s.joinAgents, s.createWorkloads, s.startWatches,
		func(ctx context.Context) error { return s.measureQuiet(ctx, probe) },
		func(ctx context.Context) error { return s.measureChurn(ctx, probe) },
		s.measureRestart,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// prepareRealAgent starts its pods before the Services exist, which would otherwise be in each container's environment.
func (s *scale) prepareRealAgent() (*endpointProbe, error) {
	if err := errors.Join(s.awaitSchedulable(realNodes, len(s.hosts)), s.awaitRootCA()); err != nil {
		return nil, err
	}
	nodes, err := s.api.list(realNodes)
	if err != nil {
		return nil, err
	}
	node, pods := nodes.Items[len(nodes.Items)-1], s.scaled(podsOfRealAgent)
	s.times(realPodClients, pods, func(i int) bool {
		return s.api.create(i, podsPath, realPod(i, field{"nodeName", 10, node.Metadata.Name}))
	})
	if err := s.api.awaitItems(podsPath, pods, "Ready", item.ready); err != nil {
		return nil, err
	}
	return newEndpointProbe(s.api, node.internalIP())
}

func (s *scale) joinAgents(ctx context.Context) error {
	count, joined := len(s.fleet.agents), 0
	s.measure(load{name: "join", title: "agents join"}, "nodes/s", func() outcome {
		o, _ := closedLoop(joiningAgents, count, scaleTimeout, func(i int) bool { return s.api.succeeded(s.fleet.join(ctx, i)) })
		joined = o.done
		return o
	})
	if joined < count {
		return fmt.Errorf("only %d of %d agents have joined", joined, count)
	}
	if err := s.awaitSchedulable(simulatedNodes, count); err != nil {
		return err
	}
	nodes, err := s.api.list(simulatedNodes)
	podCIDRs := map[string]string{}
	for _, node := range nodes.Items {
		podCIDRs[node.Metadata.Name] = node.Spec.PodCIDR
	}
	for _, a := range s.fleet.agents {
		a.runPods(ctx, podCIDRs[a.name])
	}
	return err
}

// scalePod belongs to one Service, with pods on other nodes. The scheduler places a pod without a node.
func (s *scale) scalePod(i int, node string) []byte {
	labels := stringMap{appLabel: fmt.Sprint("s", i/(podsPerNode/servicesPerNode)%s.services), roundLabel: scaleRound}
	return encodeJSON(coreManifest("Pod", metadata(named(fmt.Sprint("p", i)), labelled(labels)), simulatedPodSpec(field{"nodeName", 10, node})))
}

// createWorkloads creates the Services after their pods, so that each EndpointSlice is written once.
func (s *scale) createWorkloads(context.Context) (err error) {
	pods := len(s.fleet.agents) * podsPerNode
	s.measure(load{name: "workloads", title: "create Ready pods and their Services"}, "pods/s", func() outcome {
		o, _ := closedLoop(creatingClients, pods, scaleTimeout, func(i int) bool {
			return s.api.postJSON(i, podsPath, string(s.scalePod(i, nodeName(i%len(s.fleet.agents)))))
		})
		if !awaitValue(&s.fleet.readyPods, o.done) {
			err = fmt.Errorf("only %d of %d pods are Ready", s.fleet.readyPods.Load(), pods)
			return o
		}
		closedLoop(creatingClients, s.services, scaleTimeout, func(i int) bool {
			return s.api.postJSON(i, servicesPath, fmt.Sprintf(`{"metadata":{"name":"s%d","labels":{%q:%q}},"spec":{"selector":{%q:"s%[1]d"},"ports":[{"port":80}]}}`,
				i, roundLabel, scaleRound, appLabel))
		})
		err = s.api.awaitItems(slicesPath+"?"+roundSelector(scaleRound), s.services, "present", func(item) bool { return true })
		return o
	})
	return err
}

func (s *scale) startWatches(ctx context.Context) error {
	s.settle()
	begun := time.Now()
	for _, a := range s.fleet.agents {
		for _, c := range s.fleet.distribution.watches(a.name) {
			a.follow(ctx, c)
		}
	}
	return s.awaitConnections(load{name: "lists", title: "all agents list and watch"}, begun)
}

func (s *scale) awaitConnections(l load, begun time.Time) error {
	if !awaitValue(&s.fleet.disconnected, 0) {
		return fmt.Errorf("%d watches and tunnels are not open", s.fleet.disconnected.Load())
	}
	s.emit(l, result{Value: time.Since(begun).Seconds(), Unit: "s", RSSMB: s.usageOf(s.hosts[0]).rssMB})
	return nil
}

func awaitValue(counter *atomic.Int64, value int) bool {
	for begun := time.Now(); counter.Load() != int64(value); time.Sleep(pollInterval) {
		if time.Since(begun) > scaleTimeout {
			return false
		}
	}
	return true
}

func (s *scale) measureQuiet(ctx context.Context, probe *endpointProbe) error {
	s.settle()
	s.measureHosts(load{name: "quiet", title: "without changes"}, quietDurations*s.duration)
	return s.measureEndpoints(ctx, load{name: "quiet-endpoint", title: "an endpoint change reaches the agent's rules"}, probe)
}

func (s *scale) measureChurn(ctx context.Context, probe *endpointProbe) error {
	churning, stop := context.WithCancel(ctx)
	var replacements sync.WaitGroup
	replacements.Add(1)
	go func() {
		defer replacements.Done()
		for ; pause(churning, churnInterval); s.replaced++ {
			replacements.Add(1)
			go func(i int) {
				defer replacements.Done()
				s.replacePod(ctx, i)
			}(s.replaced)
		}
	}()
	err := s.measureEndpoints(ctx, load{name: "churn-endpoint", title: "the same under churn"}, probe)
	s.fleet.writes.take()
	s.fleet.bindings.take()
	s.measureHosts(load{name: "churn", title: "under churn"}, churnDurations*s.duration)
	stop()
	replacements.Wait()
	if total := len(s.fleet.agents)*podsPerNode + s.replaced; !awaitValue(&s.fleet.readyPods, total) {
		return fmt.Errorf("only %d of %d pods became Ready", s.fleet.readyPods.Load(), total)
	}
	s.emitQuantile(load{name: "churn-writes", title: "p99 of writes under churn"}, s.fleet.writes.take(), 0.99)
	s.emitQuantile(load{name: "churn-binding", title: "p99 from creation to binding under churn"}, s.fleet.bindings.take(), 0.99)
	return err
}

// replacePod deletes the i-th pod, and creates another one for its Service.
func (s *scale) replacePod(ctx context.Context, i int) {
	next := i + len(s.fleet.agents)*podsPerNode
	s.api.succeeded(s.fleet.write(ctx, s.api, request{method: http.MethodDelete, path: fmt.Sprint(podsPath, "/p", i, "?gracePeriodSeconds=0")}))
	s.fleet.unbound.Store(fmt.Sprint("p", next), time.Now())
	s.api.succeeded(s.fleet.write(ctx, s.api, request{method: http.MethodPost, path: podsPath, contentType: jsonMediaType, body: s.scalePod(next, "")}))
}

// measureHosts includes the CPU time of exited child processes, such as nft.
func (s *scale) measureHosts(l load, duration time.Duration) {
	used, elapsed := s.usageDuring(l, duration)
	for host, role := range []string{"server", "agent"} {
		s.emit(load{name: l.name + "-" + role + "-cpu", title: "CPU of the " + role + " " + l.title},
			result{Value: 100 * used[host].cpu.Seconds() / elapsed.Seconds(), Unit: "% of a core"})
		s.emit(load{name: l.name + "-" + role + "-rss", title: "RSS of the " + role + " " + l.title}, result{Value: used[host].rssMB, Unit: "MB"})
	}
}

func (s *scale) measureEndpoints(ctx context.Context, l load, probe *endpointProbe) error {
	var latencies []time.Duration
	for range endpointChanges {
		time.Sleep(endpointChangePause)
		latency, err := probe.switchEndpoint(ctx)
		if err != nil {
			return err
		}
		latencies = append(latencies, latency)
	}
	s.emitQuantile(l, latencies, 0.5)
	return nil
}

func (s *scale) emitQuantile(l load, latencies []time.Duration, q float64) {
	s.emit(l, result{Value: millis(quantile(latencies, q)), Unit: "ms", Done: len(latencies)})
}

func (s *scale) measureRestart(ctx context.Context) error {
	s.emit(load{name: "peak", title: "peak RSS of the server"}, result{Value: s.usageOf(s.hosts[0]).peakMB, Unit: "MB"})
	before, err := s.api.list(nodesPath)
	if err != nil {
		return err
	}
	if ready := before.count(item.ready); ready < len(before.Items) {
		return fmt.Errorf("only %d of %d nodes stayed Ready before the restart", ready, len(before.Items))
	}
	ctx, cancel := context.WithTimeout(ctx, scaleTimeout)
	defer cancel()
	if _, err := s.restartStep(ctx, "stop"); err != nil {
		return err
	}
	begun := time.Now()
	if s.hosts[0], err = s.restartStep(ctx, "start"); err != nil {
		return err
	}
	for !s.isServing(ctx) {
		if !pause(ctx, pollInterval) {
			return errors.New("the server did not serve after its restart")
		}
	}
	served := time.Now()
	s.emit(load{name: "restart", title: "after a restart: ready, and a write succeeds"}, result{Value: served.Sub(begun).Seconds(), Unit: "s"})
	if err := s.awaitConnections(load{name: "reconnect", title: "after a restart: all agents watch"}, begun); err != nil {
		return err
	}
	time.Sleep(nodeGracePeriod - time.Since(served))
	s.emit(load{name: "restart-peak", title: "peak RSS of the server after its restart"}, result{Value: s.usageOf(s.hosts[0]).peakMB, Unit: "MB"})
	after, err := s.api.list(nodesPath)
	s.emit(load{name: "not-ready", title: "nodes that were NotReady"}, result{Value: float64(interrupted(before, after)), Unit: "nodes"})
	return err
}

// restartStep returns the pids that the command prints.
func (s *scale) restartStep(ctx context.Context, step string) ([]string, error) {
	command := exec.CommandContext(ctx, s.restart, step, s.labels.Cluster)
	command.Stderr = os.Stderr
	pids, err := command.Output()
	return strings.Fields(string(pids)), err
}

func (s *scale) isServing(ctx context.Context) bool {
	return s.api.discard(ctx, 0, request{method: http.MethodGet, path: "/readyz"}) == nil &&
		s.fleet.write(ctx, s.api, request{method: http.MethodPatch, path: servicesPath + "/probe", contentType: mergePatch,
			body: []byte(`{"metadata":{"annotations":{"restarted":"true"}}}`)}) == nil
}

// interrupted counts the nodes that are not Ready, or whose Ready condition has changed.
func interrupted(before, after itemList) int {
	since := map[string]string{}
	for _, node := range before.Items {
		since[node.Metadata.Name] = node.readyCondition().LastTransitionTime
	}
	return after.count(func(node item) bool {
		return !node.ready() || node.readyCondition().LastTransitionTime != since[node.Metadata.Name]
	})
}
