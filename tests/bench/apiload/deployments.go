package main

import (
	"fmt"
	"time"
)

const (
	deployingClients = 4
	defaultReplicas  = 50
	// Pods must be bound within the longer of these two times.
	minBindTimeout    = 3 * time.Minute
	bindTimeoutPerPod = 10 * time.Millisecond
)

// rollout describes a set of Deployments. The last one has the remainder of the pods.
type rollout struct {
	pods, replicas int
	constraints    func(app string) object // additional fields of the pod spec
}

func plainPods(count int) rollout {
	return rollout{pods: count, replicas: defaultReplicas, constraints: func(string) object { return nil }}
}

// deploy measures from the creation of the first Deployment until all pods have a node.
func (b *bench) deploy(l load, r rollout) {
	b.measureBinding(l, r.pods, func() {
		b.times(deployingClients, (r.pods+r.replicas-1)/r.replicas, func(i int) bool {
			app := fmt.Sprint(l.name, "-", i)
			return b.api.create(i, deploymentsPath, deployment(app, l.name, min(r.replicas, r.pods-i*r.replicas), r.constraints(app)))
		})
	})
}

// measureBinding waits for pods whose round label is the name of the load.
func (b *bench) measureBinding(l load, count int, requests func()) {
	goal := podGoal{
		query:   "fieldSelector=spec.nodeName!%3D&" + roundSelector(l.name),
		count:   count,
		timeout: max(minBindTimeout, time.Duration(count)*bindTimeoutPerPod),
		reached: func(podEvent) bool { return true },
	}
	b.measure(l, "pods/s", func() outcome { return b.awaitPods(goal, requests) })
}

func roundSelector(round string) string {
	return "labelSelector=" + roundLabel + "%3D" + round
}

func deployment(app, round string, replicas int, constraints object) manifest {
	return manifest{"apps/v1", "Deployment", object{
		metadata(named(app)),
		spec(
			field{"replicas", 1, replicas},
			field{"selector", 2, appSelector(app)},
			field{"template", 3, object{metadata(labelled(stringMap{appLabel: app, roundLabel: round})), simulatedPodSpec(constraints...)}},
		),
	}}
}
