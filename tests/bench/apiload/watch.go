package main

import (
	"context"
	"fmt"
	"net/http"
	"time"
)

const maxFrameBytes = 4 << 20

// podEvent holds the parts of a watch event that the loads examine.
type podEvent struct {
	eventType string
	name      string
	ready     bool
}

// watch passes each frame to handle until that returns false or the server ends the stream.
func (c *client) watch(ctx context.Context, i int, path string, handle func(frame []byte) bool) error {
	body, err := c.send(ctx, i, request{method: http.MethodGet, path: path, accept: c.encoding.mediaType})
	if err != nil {
		return err
	}
	defer body.Close()
	frames := c.encoding.frames(body)
	for frames.Scan() {
		if !handle(frames.Bytes()) {
			return nil
		}
	}
	return frames.Err()
}

// podGoal describes the state that a number of pods must reach.
type podGoal struct {
	query   string // selectors and resourceVersion of the watch
	count   int
	timeout time.Duration
	reached func(podEvent) bool
}

// awaitPods runs requests and watches until the goal is reached. A pod's latency counts from the call.
func (b *bench) awaitPods(goal podGoal, requests func()) outcome {
	ctx, cancel := context.WithTimeout(context.Background(), goal.timeout)
	defer cancel()
	begun, sent := time.Now(), make(chan struct{})
	go func() {
		defer close(sent)
		requests()
	}()
	var latencies []time.Duration
	var invalid, err error
	seen := map[string]bool{}
	// A server may end a watch at any time, for example that of a slow client.
	for len(seen) < goal.count && err == nil && invalid == nil {
		err = b.api.watch(ctx, 0, podsPath+"?watch=1&"+goal.query, func(frame []byte) bool {
			var event podEvent
			if event, invalid = b.api.encoding.decodePodEvent(frame); invalid == nil && event.eventType == "ERROR" {
				invalid = fmt.Errorf("error event %.*q", maxErrorBytes, frame)
			}
			if invalid == nil && goal.reached(event) && !seen[event.name] {
				seen[event.name] = true
				latencies = append(latencies, time.Since(begun))
			}
			return invalid == nil && len(seen) < goal.count
		})
	}
	<-sent
	if invalid != nil {
		err = invalid
	}
	if err != nil {
		b.api.failures.add(fmt.Errorf("the watch ended after %d of %d pods: %w", len(seen), goal.count, err))
	}
	return outcome{done: len(seen), latencies: latencies}
}
