package main

import (
	"fmt"
	"slices"
	"time"
)

const (
	restPods = 24
	// The measurement starts this long after the pods are Ready.
	restDelay = 5 * time.Minute
	// The measurement lasts this many times as long as a timed load, to include the work that is done once a minute.
	restDurations = 12
	day           = 24 * time.Hour
)

// restCase measures each host of an idle site. It needs three servers and an agent, all with a kubelet.
func restCase(b *bench) error {
	if len(b.hosts) <= b.labels.Servers {
		return fmt.Errorf("--pids has %d lines, but needs one for each server and one for the agent", len(b.hosts))
	}
	if err := b.startProbedPods(b.scaled(restPods)); err != nil {
		return err
	}
	time.Sleep(restDelay)
	used, elapsed := b.usageDuring(load{name: "rest"}, restDurations*b.duration)
	b.emitRest("server", used[:b.labels.Servers], elapsed)
	b.emitRest("agent", used[b.labels.Servers:], elapsed)
	return b.api.awaitItems(podsPath, b.scaled(restPods), "Ready", item.ready)
}

func (b *bench) startProbedPods(count int) error {
	if err := b.awaitSchedulable(realNodes, len(b.hosts)); err != nil {
		return err
	}
	nodes, err := b.api.list(realNodes)
	if err == nil {
		err = b.awaitRootCA()
	}
	if err != nil {
		return err
	}
	b.times(realPodClients, count, func(i int) bool {
		return b.api.create(i, podsPath, probedPod(i, nodes.Items[i%len(nodes.Items)].Metadata.Name))
	})
	return b.api.awaitItems(podsPath, count, "Ready", item.ready)
}

// usageDuring waits, and returns the usage of each host in that time, with the CPU time of exited child processes.
func (b *bench) usageDuring(l load, duration time.Duration) ([]usage, time.Duration) {
	var before, used []usage
	elapsed, _ := b.observe(l, func() {
		before = b.usageByHost()
		time.Sleep(duration)
		used = b.usageByHost()
	})
	for host := range used {
		used[host].cpu += used[host].childCPU - before[host].cpu - before[host].childCPU
		used[host].writtenMB -= before[host].writtenMB
	}
	return used, elapsed
}

func (b *bench) usageByHost() []usage {
	var all []usage
	for _, pids := range b.hosts {
		all = append(all, b.usageOf(pids))
	}
	return all
}

// emitRest reports the highest figures among the hosts, which are usually the leader's.
func (b *bench) emitRest(role string, hosts []usage, elapsed time.Duration) {
	emit := func(name, title, unit string, figure func(usage) float64) {
		var values []float64
		for _, host := range hosts {
			values = append(values, figure(host))
		}
		l := load{name: role + "-" + name, title: role + " at rest: " + title}
		b.emit(l, result{Value: slices.Max(values), Unit: unit, Elapsed: elapsed.Seconds()})
	}
	emit("cpu", "CPU", "% of a core", func(u usage) float64 { return 100 * u.cpu.Seconds() / elapsed.Seconds() })
	emit("rss", "RSS", "MB", func(u usage) float64 { return u.rssMB })
	emit("writes", "bytes written", "MB a day", func(u usage) float64 { return u.writtenMB * day.Seconds() / elapsed.Seconds() })
}

// probedPod has a liveness and a readiness probe with the default period.
func probedPod(i int, node string) manifest {
	return coreManifest("Pod",
		metadata(named(realPodName(i))),
		spec(field{"nodeName", 10, node}, field{"containers", 2, []object{{
			{"name", 1, "app"},
			{"image", 2, "nginx:1.22"},
			{"livenessProbe", 10, httpProbe},
			{"readinessProbe", 11, httpProbe},
		}}}))
}
