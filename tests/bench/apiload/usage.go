package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// Positions in /proc/PID/stat, counted from the field after the command name.
const (
	stateField      = 0
	userTimeField   = 11
	systemTimeField = 12
	// The times of the children that have exited.
	childUserTimeField   = 13
	childSystemTimeField = 14
	rssPagesField        = 21
)

const (
	clockTick = 10 * time.Millisecond
	kilobyte  = 1 << 10
	megabyte  = 1 << 20
)

// usage holds the CPU time, the RSS and the disk writes of a set of processes.
type usage struct {
	cpu       time.Duration
	rssMB     float64
	peakMB    float64
	childCPU  time.Duration
	writtenMB float64
}

// usageOf sums the usage of the running processes, and returns an error if one has exited.
func usageOf(pids []string) (total usage, exited error) {
	for _, pid := range pids {
		stat, err := os.ReadFile("/proc/" + pid + "/stat")
		fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		if err != nil || len(fields) <= rssPagesField || fields[stateField] == "Z" {
			exited = errors.Join(exited, fmt.Errorf("process %s of the cluster has exited", pid))
			continue
		}
		number := func(position int) int {
			value, _ := strconv.Atoi(fields[position])
			return value
		}
		total.cpu += time.Duration(number(userTimeField)+number(systemTimeField)) * clockTick
		total.rssMB += float64(number(rssPagesField)*os.Getpagesize()) / megabyte
		total.childCPU += time.Duration(number(childUserTimeField)+number(childSystemTimeField)) * clockTick
		total.writtenMB += float64(counter(pid, "io", "write_bytes")) / megabyte
		total.peakMB += float64(counter(pid, "status", "VmHWM")) * kilobyte / megabyte
	}
	return total, exited
}

// counter reads a line of a file in /proc/PID. It returns 0 for a process that has exited.
func counter(pid, file, name string) (count int64) {
	counters, _ := os.ReadFile("/proc/" + pid + "/" + file)
	_, rest, _ := strings.Cut(string(counters), "\n"+name+":")
	_, _ = fmt.Sscan(rest, &count)
	return count
}
