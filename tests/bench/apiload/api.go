package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"
)

const (
	configMapBytes = 1000
	watchedName    = "heard"
	// Deadline for one event to reach all watchers.
	deliveryTimeout      = 5 * time.Second
	deliveryPollInterval = 100 * time.Microsecond
)

func configMapName(i int) string { return fmt.Sprint("m", i) }

func (b *bench) createConfigMaps(l load, clients, count int) {
	data := field{"data", 2, stringMap{"a": strings.Repeat("x", configMapBytes)}}
	b.measure(l, "requests/s", func() outcome {
		return b.times(clients, count, func(i int) bool {
			return b.api.create(i, configMapsPath, coreManifest("ConfigMap", metadata(named(configMapName(i))), data))
		})
	})
}

func (b *bench) patchConfigMaps(l load, clients, count int) {
	b.measure(l, "requests/s", func() outcome {
		return b.repeat(clients, func(i int) bool {
			return b.api.patch(i, configMapsPath+"/"+configMapName(i%count), fmt.Sprintf(`{"data":{"b":"%d"}}`, time.Now().UnixNano()))
		})
	})
}

func (b *bench) getConfigMaps(l load, clients, count int) {
	b.measure(l, "requests/s", func() outcome {
		return b.repeat(clients, func(i int) bool { return b.api.get(i, configMapsPath+"/"+configMapName(i%count)) })
	})
}

// createPods creates pods that no scheduler handles.
func (b *bench) createPods(l load, clients, count int) {
	body := b.api.encoding.encode(coreManifest("Pod",
		metadata(field{"generateName", 2, "p-"}, labelled(stringMap{"a": "b"})),
		spec(webContainers, field{"schedulerName", 19, "none"})))
	b.measure(l, "pods/s", func() outcome {
		return b.times(clients, count, func(i int) bool { return b.api.post(i, podsPath, body) })
	})
}

func (b *bench) listPods(l load, clients int) {
	b.measure(l, "lists/s", func() outcome {
		return b.repeat(clients, func(i int) bool { return b.api.get(i, podsPath) })
	})
}

// fanOut patches one ConfigMap, and again as soon as all watchers have the event. The latency is that of the last watcher.
func (b *bench) fanOut(l load, watchers int) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if !b.api.create(0, configMapsPath, coreManifest("ConfigMap", metadata(named(watchedName)))) {
		return errors.New("failed to create the watched ConfigMap")
	}
	var events atomic.Int64
	for i := range watchers {
		go b.countEvents(ctx, i, &events)
	}
	if !awaitCount(&events, watchers, preparationTimeout) {
		return fmt.Errorf("only %d of %d watchers received their initial event", events.Load(), watchers)
	}
	events.Store(0)
	b.measure(l, "events/s", func() outcome {
		expected := 0
		o := b.repeat(1, func(i int) bool {
			if !b.api.patch(i, configMapsPath+"/"+watchedName, fmt.Sprintf(`{"data":{"a":"%d"}}`, i)) {
				return false
			}
			expected += watchers
			delivered := awaitCount(&events, expected, deliveryTimeout)
			if !delivered {
				b.api.failures.add(fmt.Errorf("an event did not reach all watchers within %v", deliveryTimeout))
			}
			return delivered
		})
		o.done = int(events.Load())
		return o
	})
	return nil
}

func (b *bench) countEvents(ctx context.Context, watcher int, events *atomic.Int64) {
	err := b.api.watch(ctx, watcher, configMapsPath+"?watch=1&fieldSelector=metadata.name%3D"+watchedName, func([]byte) bool {
		events.Add(1)
		return true
	})
	if ctx.Err() == nil {
		b.api.failures.add(errors.Join(errors.New("a watch ended early"), err))
	}
}

func awaitCount(counter *atomic.Int64, count int, timeout time.Duration) bool {
	for begun := time.Now(); counter.Load() < int64(count); time.Sleep(deliveryPollInterval) {
		if time.Since(begun) > timeout {
			return false
		}
	}
	return true
}
