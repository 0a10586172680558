package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

const volumeClients = 16

// deployWithAntiAffinity requires the pods of each Deployment to be on different nodes.
func (b *bench) deployWithAntiAffinity(l load, pods, nodes int) error {
	b.deploy(l, rollout{pods: pods, replicas: min(defaultReplicas, nodes), constraints: func(app string) object {
		term := object{{"labelSelector", 1, appSelector(app)}, {"topologyKey", 3, hostnameLabel}}
		required := object{{"requiredDuringSchedulingIgnoredDuringExecution", 1, []object{term}}}
		return object{{"affinity", 18, object{{"podAntiAffinity", 3, required}}}}
	}})
	return b.checkPlacement(l, func(_ string, nodes []int) bool {
		slices.Sort(nodes)
		return len(slices.Compact(slices.Clone(nodes))) == len(nodes)
	})
}

// deployWithSpread requires the pods of each Deployment to be spread evenly over the zones.
func (b *bench) deployWithSpread(l load, pods int) error {
	const maxSkew = 1
	b.deploy(l, rollout{pods: pods, replicas: defaultReplicas, constraints: func(app string) object {
		return object{{"topologySpreadConstraints", 33, []object{{
			{"maxSkew", 1, maxSkew},
			{"topologyKey", 2, zoneLabel},
			{"whenUnsatisfiable", 3, "DoNotSchedule"},
			{"labelSelector", 4, appSelector(app)},
		}}}}
	}})
	return b.checkPlacement(l, func(_ string, nodes []int) bool {
		perZone := make([]int, zones)
		for _, node := range nodes {
			perZone[node%zones]++
		}
		return slices.Max(perZone)-slices.Min(perZone) <= maxSkew
	})
}

// createPodsWithVolumes gives each pod a claim that is already bound to a CSI volume in one zone.
func (b *bench) createPodsWithVolumes(l load, count int) error {
	if err := b.createAndAwait(volumesPath, count, volume, "Available"); err != nil {
		return err
	}
	if err := b.createAndAwait(claimsPath, count, claim, "Bound"); err != nil {
		return err
	}
	b.measureBinding(l, count, func() {
		b.times(volumeClients, count, func(i int) bool { return b.api.create(i, podsPath, podWithVolume(i, l.name)) })
	})
	return b.checkPlacement(l, func(zone string, nodes []int) bool {
		return !slices.ContainsFunc(nodes, func(node int) bool { return zoneName(node) != zone })
	})
}

func (b *bench) createAndAwait(path string, count int, describe func(i int) manifest, phase string) error {
	created := b.times(volumeClients, count, func(i int) bool { return b.api.create(i, path, describe(i)) })
	if created.done < count {
		return fmt.Errorf("only %d of %d items of %s were created", created.done, count, path)
	}
	return b.api.awaitItems(path, count, phase, func(i item) bool { return i.Status.Phase == phase })
}

// checkPlacement groups the bound pods of a load by their app label, and checks the numbers of each group's nodes.
func (b *bench) checkPlacement(l load, valid func(app string, nodes []int) bool) error {
	pods, err := b.api.list(podsPath + "?" + roundSelector(l.name))
	if err != nil {
		return err
	}
	nodesByApp := map[string][]int{}
	for _, pod := range pods.Items {
		if node, err := strconv.Atoi(strings.TrimPrefix(pod.Spec.NodeName, nodePrefix)); err == nil {
			app := pod.Metadata.Labels[appLabel]
			nodesByApp[app] = append(nodesByApp[app], node)
		}
	}
	for app, nodes := range nodesByApp {
		if !valid(app, nodes) {
			return fmt.Errorf("%s: the pods of %s violate their constraint on nodes %v", l.name, app, nodes)
		}
	}
	return nil
}

// volumeName is the name of the i-th volume, of its claim and of its pod.
func volumeName(i int) string { return fmt.Sprint("v", i) }

var (
	accessModes = []string{"ReadWriteOnce"}
	storage     = quantities{"storage": "1Gi"}
)

func volume(i int) manifest {
	inZone := object{{"key", 1, zoneLabel}, {"operator", 2, "In"}, {"values", 3, []string{zoneName(i)}}}
	terms := []object{{{"matchExpressions", 1, []object{inZone}}}}
	return coreManifest("PersistentVolume", metadata(named(volumeName(i))), spec(
		field{"capacity", 1, storage},
		field{"", 2, object{{"csi", 22, object{{"driver", 1, "bench.example.com"}, {"volumeHandle", 2, volumeName(i)}}}}},
		field{"accessModes", 3, accessModes},
		field{"nodeAffinity", 9, object{{"required", 1, object{{"nodeSelectorTerms", 1, terms}}}}},
	))
}

func claim(i int) manifest {
	return coreManifest("PersistentVolumeClaim", metadata(named(volumeName(i))), spec(
		field{"accessModes", 1, accessModes},
		field{"resources", 2, object{{"requests", 2, storage}}},
		field{"volumeName", 3, volumeName(i)},
		field{"storageClassName", 5, ""},
	))
}

// podWithVolume has the zone of its volume as its app label.
func podWithVolume(i int, round string) manifest {
	source := object{{"persistentVolumeClaim", 10, object{{"claimName", 1, volumeName(i)}}}}
	return coreManifest("Pod",
		metadata(named(volumeName(i)), labelled(stringMap{appLabel: zoneName(i), roundLabel: round})),
		simulatedPodSpec(field{"volumes", 1, []object{{{"name", 1, "data"}, {"", 2, source}}}}))
}
