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
	rssPagesField   = 21
)

const (
	clockTick = 10 * time.Millisecond
	megabyte  = 1 << 20
)

// usage holds the CPU time and the RSS of a set of processes.
type usage struct {
	cpu   time.Duration
	rssMB float64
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
	}
	return total, exited
}
