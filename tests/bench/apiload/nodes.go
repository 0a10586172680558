package main

import (
	"fmt"
	"sync"
	"time"
)

const (
	realNodes      = nodesPath + "?labelSelector=!" + simulatedLabel
	simulatedNodes = nodesPath + "?labelSelector=" + simulatedLabel

	nodePrefix         = "n"
	registeringClients = 16
	zones              = 5
	// These match the kubelet's defaults.
	leaseSeconds  = 40
	renewInterval = 10 * time.Second
)

// nodeSet describes simulated nodes: Node objects with a Lease and no kubelet.
type nodeSet struct {
	count int
	zoned bool
}

func nodeName(i int) string { return fmt.Sprint(nodePrefix, i) }
func zoneName(i int) string { return fmt.Sprint("z", i%zones) }

// withNodes measures the registration of the nodes, and renews their leases while the loads run.
func (b *bench) withNodes(nodes nodeSet, loads func() error) error {
	registered := 0
	b.measure(load{name: "nodes", title: fmt.Sprintf("register %d nodes", nodes.count)}, "nodes/s", func() outcome {
		o := b.times(registeringClients, nodes.count, func(i int) bool {
			return b.api.create(i, nodesPath, node(i, nodes.zoned)) && b.api.create(i, leasesPath, lease(i))
		})
		registered = o.done
		return o
	})
	if registered < nodes.count {
		return fmt.Errorf("only %d of %d nodes were registered", registered, nodes.count)
	}
	defer b.renewLeases(nodes.count)()
	if err := b.awaitSchedulable(simulatedNodes, nodes.count); err != nil {
		return err
	}
	b.settle()
	if err := loads(); err != nil {
		return err
	}
	// Nothing resets the Ready condition of a simulated node, so this also finds a node that was not Ready earlier.
	list, err := b.api.list(simulatedNodes)
	if ready := list.count(schedulable); err == nil && ready < nodes.count {
		return fmt.Errorf("only %d of %d simulated nodes stayed Ready", ready, nodes.count)
	}
	return err
}

// renewLeases spreads the renewals evenly over time until stop is called.
func (b *bench) renewLeases(count int) (stop func()) {
	var renewers sync.WaitGroup
	stopped := make(chan struct{})
	begun := time.Now()
	for i := range count {
		renewers.Add(1)
		go func() {
			defer renewers.Done()
			for due := begun.Add(renewInterval * time.Duration(i) / time.Duration(count)); ; due = due.Add(renewInterval) {
				select {
				case <-stopped:
					return
				case <-time.After(time.Until(due)):
					b.api.patch(i, leasesPath+"/"+nodeName(i), renewal())
				}
			}
		}()
	}
	return func() {
		close(stopped)
		renewers.Wait()
	}
}

func renewal() string {
	return fmt.Sprintf(`{"spec":{"renewTime":%q}}`, microTime(time.Now()))
}

// awaitSchedulable waits until the node lifecycle controller has removed the taint that every new node gets.
func (b *bench) awaitSchedulable(path string, count int) error {
	return b.api.awaitItems(path, count, "Ready and without taints", schedulable)
}

func schedulable(node item) bool {
	return node.ready() && len(node.Spec.Taints) == 0
}

func node(i int, zoned bool) manifest {
	labels := stringMap{hostnameLabel: nodeName(i), simulatedLabel: simulatedValue}
	if zoned {
		labels[zoneLabel] = zoneName(i)
	}
	capacity := quantities{"cpu": "8", "memory": "32Gi", "pods": "110"}
	return coreManifest("Node", metadata(named(nodeName(i)), labelled(labels)), field{"status", statusField, object{
		{"capacity", 1, capacity},
		{"allocatable", 2, capacity},
		{"conditions", 4, []object{{{"type", 1, "Ready"}, {"status", 2, "True"}}}},
	}})
}

// lease has a renewal time, without which upstream's node lifecycle controller ignores all later renewals.
func lease(i int) manifest {
	return manifest{"coordination.k8s.io/v1", "Lease", object{
		metadata(named(nodeName(i))),
		spec(field{"holderIdentity", 1, nodeName(i)}, field{"leaseDurationSeconds", 2, leaseSeconds},
			field{"renewTime", 4, microTime(time.Now())}),
	}}
}
