package main

import "fmt"

const (
	fromStart  = "start"
	smallScale = "scale-35"
	largeScale = "scale-350"
)

// cases holds the sequences of loads. Each sequence needs a fresh cluster with a real node.
var cases = map[string]func(*bench) error{
	fromStart:     startCase,
	"api":         apiCase,
	"deploy":      deployCase,
	"deploy60":    deploy60Case,
	"constraints": constraintsCase,
	smallScale:    func(b *bench) error { return scaleCase(b, 35) },
	largeScale:    func(b *bench) error { return scaleCase(b, 350) },
	"idle":        idleCase,
	"pods":        realPodsCase,
	"rest":        restCase,
}

// startCase loads a server from the moment it is Ready.
func startCase(b *bench) error {
	configMaps, pods, watchers := b.scaled(1_000), b.scaled(3_000), b.scaled(500)
	b.emit(load{name: "ready", title: "until the node is Ready"}, result{Value: b.startup.Seconds(), Unit: "s"})
	b.createConfigMaps(load{name: "configmaps", title: fmt.Sprintf("create %d ConfigMaps, 16 clients", configMaps)}, 16, configMaps)
	b.patchConfigMaps(load{name: "patch-64", title: "patch, 64 clients"}, 64, configMaps)
	b.createPods(load{name: "create-pods", title: fmt.Sprintf("create %d pods, 64 clients", pods)}, 64, pods)
	if err := b.fanOut(load{name: "watchers", title: fmt.Sprintf("events to %d watchers", watchers)}, watchers); err != nil {
		return err
	}
	return deploy60Case(b)
}

func apiCase(b *bench) error {
	configMaps, pods, watchers := b.scaled(1_000), b.scaled(3_000), b.scaled(500)
	b.idle(load{name: "idle", title: "CPU while idle"})
	b.createConfigMaps(load{name: "configmaps", title: fmt.Sprintf("create %d ConfigMaps, 16 clients", configMaps)}, 16, configMaps)
	b.patchConfigMaps(load{name: "patch-1", title: "patch, 1 client"}, 1, configMaps)
	b.patchConfigMaps(load{name: "patch-64", title: "patch, 64 clients"}, 64, configMaps)
	b.getConfigMaps(load{name: "get-64", title: "get, 64 clients"}, 64, configMaps)
	b.createPods(load{name: "create-pods", title: fmt.Sprintf("create %d pods, 64 clients", pods)}, 64, pods)
	b.listPods(load{name: "list-pods", title: fmt.Sprintf("list %d pods, 8 clients", pods)}, 8)
	err := b.fanOut(load{name: "watchers", title: fmt.Sprintf("events to %d watchers", watchers)}, watchers)
	if err == nil {
		b.memory(load{name: "rss", title: "RSS after these loads"})
	}
	return err
}

func deployCase(b *bench) error {
	first, more := b.scaled(1_000), b.scaled(4_000)
	return b.withNodes(nodeSet{count: b.scaled(200)}, func() error {
		b.deploy(load{name: "deploy-first", title: fmt.Sprintf("Deployments to %d bound pods", first)}, plainPods(first))
		b.deploy(load{name: "deploy-more", title: fmt.Sprintf("%d more pods", more)}, plainPods(more))
		return nil
	})
}

func deploy60Case(b *bench) error {
	pods := b.scaled(1_500)
	return b.withNodes(nodeSet{count: b.scaled(60)}, func() error {
		b.deploy(load{name: "deploy60", title: fmt.Sprintf("Deployments to %d bound pods", pods)}, plainPods(pods))
		return nil
	})
}

func constraintsCase(b *bench) error {
	nodes, pods, claims := max(b.scaled(200), zones), b.scaled(1_000), b.scaled(500)
	return b.withNodes(nodeSet{count: nodes, zoned: true}, func() error {
		if err := b.deployWithAntiAffinity(load{name: "anti-affinity", title: fmt.Sprintf("%d pods with anti-affinity", pods)}, pods, nodes); err != nil {
			return err
		}
		if err := b.deployWithSpread(load{name: "topology-spread", title: fmt.Sprintf("%d pods with topology spread", pods)}, pods); err != nil {
			return err
		}
		return b.createPodsWithVolumes(load{name: "volumes", title: fmt.Sprintf("%d pods with pre-bound volumes", claims)}, claims)
	})
}

func idleCase(b *bench) error {
	nodes := b.scaled(100)
	b.idle(load{name: "idle", title: "CPU while idle"})
	b.memory(load{name: "rss-fresh", title: "RSS of a fresh cluster"})
	return b.withNodes(nodeSet{count: nodes}, func() error {
		b.idle(load{name: "idle-nodes", title: fmt.Sprintf("CPU with %d idle nodes", nodes)})
		return nil
	})
}

func realPodsCase(b *bench) error {
	pods := b.scaled(100)
	if err := b.startRealPods(load{name: "pods-ready", title: fmt.Sprintf("%d real pods: create to Ready", pods)}, pods); err != nil {
		return err
	}
	return b.deleteRealPods(load{name: "pods-delete", title: fmt.Sprintf("%d real pods: delete", pods)}, pods)
}
