// Command apiload generates the loads of `./dev bench kubernetes` and formats their results.
//
//	apiload run [FLAGS] CASE   runs one case on a fresh cluster and prints a line of JSON for each load
//	apiload report FILE        prints Markdown tables with the medians of such lines
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"
)

func main() {
	var err error
	switch {
	case len(os.Args) > 2 && os.Args[1] == "run":
		err = run(os.Args[2:])
	case len(os.Args) == 3 && os.Args[1] == "report":
		err = report(os.Args[2], os.Stdout)
	default:
		err = errors.New("usage: apiload run [FLAGS] CASE | apiload report FILE")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "apiload:", err)
		os.Exit(1)
	}
}

func run(arguments []string) error {
	flags := flag.NewFlagSet("apiload run", flag.ExitOnError)
	kubeconfig := flags.String("kubeconfig", "", "kubeconfig with an embedded CA, client certificate and key")
	servers := flags.String("servers", "", "URLs of the API servers, separated by spaces")
	pids := flags.String("pids", "", "processes whose CPU time and RSS are measured: a line for each host, separated by spaces")
	hook := flags.String("hook", "", "program to call around each load with before|after, the load's name and the pids")
	restart := flags.String("restart", "", "program that stops or starts the server, given stop|start and the cluster; start prints the pids")
	startup := flags.Duration("startup", 0, "time from the start of the cluster until it was ready")
	var labels runLabels
	flags.StringVar(&labels.Cluster, "cluster", kvorum, "upstream, kvorum or previous")
	flags.StringVar(&labels.Version, "version", "", "description of the cluster for the report")
	flags.StringVar(&labels.Encoding, "encoding", "json", "json or protobuf")
	flags.IntVar(&labels.SizePercent, "size", fullSize, "number of objects and watchers, in percent of the default")
	flags.IntVar(&labels.Seconds, "seconds", 10, "duration of each timed load")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	labels.Case = flags.Arg(0)
	labels.Servers = len(strings.Fields(*servers))
	loads, known := cases[labels.Case]
	format, supported := encodings[labels.Encoding]
	switch {
	case !known:
		return fmt.Errorf("unknown case %q", labels.Case)
	case !supported:
		return fmt.Errorf("unknown encoding %q; use json or protobuf", labels.Encoding)
	case labels.Servers == 0 || *pids == "":
		return errors.New("--servers and --pids are required")
	case labels.SizePercent < 1 || labels.Seconds < 1:
		return errors.New("--size and --seconds must be positive")
	}
	api, err := connect(*kubeconfig, strings.Fields(*servers), format)
	if err != nil {
		return err
	}
	b := &bench{api: api, labels: labels, pids: strings.Fields(*pids), hook: *hook, restart: *restart, startup: *startup}
	for _, line := range strings.Split(*pids, "\n") {
		b.hosts = append(b.hosts, strings.Fields(line))
	}
	b.duration = time.Duration(labels.Seconds) * time.Second
	return b.runCase(loads)
}
