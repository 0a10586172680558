package main

import (
	"sync"
	"time"
)

// recorder collects latencies. Safe for concurrent use.
type recorder struct {
	lock      sync.Mutex
	latencies []time.Duration
}

func (r *recorder) since(start time.Time) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.latencies = append(r.latencies, time.Since(start))
}

// take returns the latencies since the previous call.
func (r *recorder) take() []time.Duration {
	r.lock.Lock()
	defer r.lock.Unlock()
	taken := r.latencies
	r.latencies = nil
	return taken
}
