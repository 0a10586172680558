package main

import (
	"fmt"
	"time"
)

const (
	realPodClients = 16
	realPodTimeout = 3 * time.Minute
	realPodRound   = "real"
)

func realPodName(i int) string { return fmt.Sprint("r", i) }

// startRealPods measures from the first request until all pods are Ready on the real node.
func (b *bench) startRealPods(l load, count int) error {
	goal := podGoal{query: roundSelector(realPodRound), count: count, timeout: realPodTimeout}
	goal.reached = func(event podEvent) bool { return event.ready }
	if err := b.awaitRootCA(); err != nil {
		return err
	}
	b.measure(l, "pods/s", func() outcome {
		return b.awaitPods(goal, func() {
			b.times(realPodClients, count, func(i int) bool { return b.api.create(i, podsPath, realPod(i)) })
		})
	})
	return nil
}

// awaitRootCA waits for the ConfigMap that the service account volume of every pod needs.
func (b *bench) awaitRootCA() error {
	return b.api.awaitItems(configMapsPath+"?fieldSelector=metadata.name%3D"+rootCAName, 1, "present", func(item) bool { return true })
}

// deleteRealPods measures from the first request until the kubelet has stopped all pods and removed their objects.
func (b *bench) deleteRealPods(l load, count int) error {
	pods, err := b.api.list(podsPath)
	if err != nil {
		return err
	}
	goal := podGoal{query: roundSelector(realPodRound) + "&resourceVersion=" + pods.Metadata.ResourceVersion, count: count, timeout: realPodTimeout}
	goal.reached = func(event podEvent) bool { return event.eventType == "DELETED" }
	b.measure(l, "pods/s", func() outcome {
		return b.awaitPods(goal, func() {
			b.times(realPodClients, count, func(i int) bool { return b.api.delete(i, podsPath+"/"+realPodName(i)) })
		})
	})
	return nil
}

// realPod uses an image that both nodes have, and exits on SIGTERM so that the grace period does not matter.
func realPod(i int, further ...field) manifest {
	return coreManifest("Pod",
		metadata(named(realPodName(i)), labelled(stringMap{roundLabel: realPodRound})),
		spec(append(further, field{"containers", 2, []object{{
			{"name", 1, "app"},
			{"image", 2, "busybox:1"},
			{"command", 3, []string{"sh", "-c", "trap exit TERM; sleep 86400 & wait"}},
		}}})...))
}
