package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"
)

const (
	fullSize    = 100
	hookTimeout = 2 * time.Minute
	// A cluster has settled when each server uses less than this CPU time in one window, on average.
	settledCPU    = 100 * time.Millisecond
	settleWindow  = 500 * time.Millisecond
	settleTimeout = 15 * time.Second
)

// bench measures the loads of one case on one cluster, one after the other.
type bench struct {
	api      *client
	labels   runLabels
	pids     []string
	hosts    [][]string // the pids by host, servers first
	hook     string
	restart  string
	startup  time.Duration // time from the start of the cluster until it was ready
	duration time.Duration // duration of each timed load
	failed   bool
}

// load identifies a row of the report.
type load struct {
	name, title string
}

// outcome holds the number of successful operations of a load and their latencies.
type outcome struct {
	done      int
	latencies []time.Duration
}

func (b *bench) runCase(loads func(*bench) error) error {
	err := b.awaitSchedulable(realNodes, 1)
	if err == nil {
		if b.labels.Case != fromStart {
			b.settle()
		}
		err = loads(b)
	}
	if err != nil {
		b.api.failures.add(err)
	}
	if b.api.failures.pending() {
		b.emit(load{name: "checks", title: "preparation and checks"}, result{})
	}
	if b.failed {
		return errors.New("case " + b.labels.Case + " had failures")
	}
	return nil
}

// settle waits until earlier work has finished. A cluster that stays busy is measured anyway.
func (b *bench) settle() {
	for begun := time.Now(); time.Since(begun) < settleTimeout; {
		before := b.usage()
		time.Sleep(settleWindow)
		if b.usage().cpu-before.cpu < settledCPU*time.Duration(b.labels.Servers) {
			return
		}
	}
}

func (b *bench) scaled(count int) int {
	return max(1, count*b.labels.SizePercent/fullSize)
}

// measure emits the rate of the operations that work performs. The unit names their rate.
func (b *bench) measure(l load, unit string, work func() outcome) {
	var o outcome
	elapsed, used := b.observe(l, func() { o = work() })
	b.emit(l, result{
		Value:     float64(o.done) / elapsed.Seconds(),
		Unit:      unit,
		Done:      o.done,
		Elapsed:   elapsed.Seconds(),
		CPUMillis: millis(used.cpu) / float64(max(o.done, 1)),
		P50Millis: millis(quantile(o.latencies, 0.5)),
		P99Millis: millis(quantile(o.latencies, 0.99)),
		RSSMB:     used.rssMB,
	})
}

func (b *bench) idle(l load) {
	elapsed, used := b.observe(l, func() { time.Sleep(b.duration) })
	b.emit(l, result{Value: 100 * used.cpu.Seconds() / elapsed.Seconds(), Unit: "% of a core", Elapsed: elapsed.Seconds(), RSSMB: used.rssMB})
}

func (b *bench) memory(l load) {
	b.emit(l, result{Value: b.usage().rssMB, Unit: "MB"})
}

// observe returns the duration of work, the cluster's CPU time during it and the cluster's RSS after it.
func (b *bench) observe(l load, work func()) (time.Duration, usage) {
	b.callHook("before", l)
	defer b.callHook("after", l)
	before, begun := b.usage(), time.Now()
	work()
	elapsed, after := time.Since(begun), b.usage()
	return elapsed, usage{cpu: max(0, after.cpu-before.cpu), rssMB: after.rssMB}
}

func (b *bench) usage() usage {
	return b.usageOf(b.pids)
}

func (b *bench) usageOf(pids []string) usage {
	used, err := usageOf(pids)
	if err != nil {
		b.api.failures.add(err)
	}
	return used
}

func (b *bench) callHook(moment string, l load) {
	if b.hook == "" {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), hookTimeout)
	defer cancel()
	hook := exec.CommandContext(ctx, b.hook, append([]string{moment, l.name}, b.pids...)...)
	hook.Stdout, hook.Stderr = os.Stderr, os.Stderr
	if err := hook.Run(); err != nil {
		b.api.failures.add(fmt.Errorf("hook %s %s: %w", b.hook, moment, err))
	}
}

// emit prints a result with all failures since the previous one: JSON to standard output, a summary to standard error.
func (b *bench) emit(l load, r result) {
	r.runLabels, r.Load, r.Title = b.labels, l.name, l.title
	r.Failures, r.FirstFailure = b.api.failures.take()
	b.failed = b.failed || r.Failures > 0
	if err := json.NewEncoder(os.Stdout).Encode(r); err != nil {
		fmt.Fprintln(os.Stderr, "apiload: failed to write a result:", err)
		b.failed = true
	}
	fmt.Fprintf(os.Stderr, "%-8s %-16s %9.1f %-11s CPU/op %7.3f ms  p99 %7.1f ms  RSS %5.0f MB  %5.1f s  failures %d %s\n",
		r.Cluster, r.Load, r.Value, r.Unit, r.CPUMillis, r.P99Millis, r.RSSMB, r.Elapsed, r.Failures, r.FirstFailure)
}

func millis(d time.Duration) float64 {
	return float64(d) / float64(time.Millisecond)
}
