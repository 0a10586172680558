package main

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// A load stops after this many failed operations.
	maxFailures = 500
	// Deadline of a load with a fixed number of operations.
	countedLoadTimeout = 2 * time.Minute
)

// operation performs the i-th operation of a load and returns whether it succeeded.
type operation func(i int) bool

// repeat runs operations on concurrent workers for the duration of a timed load.
func (b *bench) repeat(workers int, one operation) outcome {
	o, _ := closedLoop(workers, math.MaxInt, b.duration, one)
	return o
}

// times runs a fixed number of operations on concurrent workers.
func (b *bench) times(workers, count int, one operation) outcome {
	o, failed := closedLoop(workers, count, countedLoadTimeout, one)
	if o.done+failed < count {
		b.api.failures.add(fmt.Errorf("stopped after %d of %d operations", o.done+failed, count))
	}
	return o
}

func closedLoop(workers, count int, limit time.Duration, one operation) (outcome, int) {
	var next, failed atomic.Int64
	var group sync.WaitGroup
	latencies := make([][]time.Duration, workers)
	begun := time.Now()
	for worker := range workers {
		group.Add(1)
		go func() {
			defer group.Done()
			for time.Since(begun) < limit && failed.Load() < maxFailures {
				i, start := int(next.Add(1))-1, time.Now()
				if i >= count {
					return
				}
				if one(i) {
					latencies[worker] = append(latencies[worker], time.Since(start))
				} else {
					failed.Add(1)
				}
			}
		}()
	}
	group.Wait()
	all := slices.Concat(latencies...)
	return outcome{done: len(all), latencies: all}, int(failed.Load())
}

// quantile sorts the latencies. It returns 0 if there are none.
func quantile(latencies []time.Duration, q float64) time.Duration {
	if len(latencies) == 0 {
		return 0
	}
	slices.Sort(latencies)
	return latencies[int(q*float64(len(latencies)-1))]
}
