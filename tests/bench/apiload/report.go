package main

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
)

const (
	absent            = "-"
	significantDigits = 3
)

// results is a selection of the lines of a results file, in their original order.
type results []result

// report prints one table for each combination of settings in the file.
func report(path string, out io.Writer) error {
	all, err := readResults(path)
	if err != nil {
		return err
	}
	for _, table := range groupBy(all, func(r result) settings { return r.settings }) {
		printHeading(out, table)
		printTable(out, table)
		printScaling(out, table)
		printFailures(out, table)
	}
	return nil
}

func readResults(path string) (results, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var all results
	for lines := json.NewDecoder(file); lines.More(); {
		var r result
		if err := lines.Decode(&r); err != nil {
			return nil, fmt.Errorf("%s: result %d: %w", path, len(all)+1, err)
		}
		all = append(all, r)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no results", path)
	}
	return all, nil
}

func printHeading(out io.Writer, table results) {
	s := table[0].settings
	servers := "1 server"
	if s.Servers > 1 {
		servers = fmt.Sprint(s.Servers, " servers")
	}
	fmt.Fprintf(out, "## %s, %s clients\n\n", servers, strings.Replace(s.Encoding, "json", "JSON", 1))
	for _, version := range groupBy(table, func(r result) string { return r.Version }) {
		fmt.Fprintf(out, "- %s\n", version[0].Version)
	}
	fmt.Fprintf(out, "\nTimed loads last %d s; sizes are %d %% of the default. Figures are medians, failures are sums. Pairs are upstream / Kvorum.\n\n",
		s.Seconds, s.SizePercent)
}

func printTable(out io.Writer, table results) {
	hasPrevious := len(table.of(previous)) > 0
	headings := []string{"upstream", "Kvorum", "ratio", "CPU per operation, ms", "p99, ms", "RSS, MB", "failures", "runs"}
	if hasPrevious {
		headings = append(headings, "previous release", "its ratio")
	}
	fmt.Fprintf(out, "| case | load | %s |\n|---|---|%s\n", strings.Join(headings, " | "), strings.Repeat("---:|", len(headings)))
	for _, loads := range groupBy(table, func(r result) string { return r.Case }) {
		for _, row := range groupBy(loads, func(r result) string { return r.Load }) {
			fmt.Fprintf(out, "| %s |\n", strings.Join(cells(row, hasPrevious), " | "))
		}
	}
	fmt.Fprintln(out)
}

func cells(row results, hasPrevious bool) []string {
	theirs, ours := row.of(upstream), row.of(kvorum)

	withUnit := func(runs results) string {
		if len(runs) == 0 || row[0].Unit == "" {
			return absent
		}
		if runs.median(valueOf) == 0 {
			return "0 " + row[0].Unit
		}
		return rounded(runs.median(valueOf)) + " " + row[0].Unit
	}
	pair := func(figure func(result) float64) string {
		if theirs.median(figure) == 0 && ours.median(figure) == 0 {
			return ""
		}
		return rounded(theirs.median(figure)) + " / " + rounded(ours.median(figure))
	}
	all := []string{
		row[0].Case, row[0].Title, withUnit(theirs), withUnit(ours), ratio(ours.median(valueOf), theirs.median(valueOf)),
		pair(cpuPerOperation),
		pair(func(r result) float64 { return r.P99Millis }),
		pair(func(r result) float64 { return r.RSSMB }),
		fmt.Sprint(theirs.failures(), " / ", ours.failures()),
		fmt.Sprint(len(theirs), " / ", len(ours)),
	}
	if hasPrevious {
		all = append(all, withUnit(row.of(previous)), ratio(row.of(previous).median(valueOf), theirs.median(valueOf)))
	}
	return all
}

// printScaling divides the figures of the large cluster by those of the small one.
func printScaling(out io.Writer, table results) {
	var lines []string
	for _, row := range groupBy(table.filter(func(r result) bool { return r.Unit == "MB" || r.Unit == "% of a core" }), func(r result) string { return r.Load }) {
		growth := func(cluster string) string {
			at := func(size string) float64 {
				return row.of(cluster).filter(func(r result) bool { return r.Case == size }).median(valueOf)
			}
			return ratio(at(largeScale), at(smallScale))
		}
		if growth(upstream) != absent || growth(kvorum) != absent {
			lines = append(lines, fmt.Sprintf("| %s | %s | %s |\n", row[0].Title, growth(upstream), growth(kvorum)))
		}
	}
	if len(lines) > 0 {
		fmt.Fprintf(out, "| %s divided by %s | upstream | Kvorum |\n|---|---:|---:|\n%s\n", largeScale, smallScale, strings.Join(lines, ""))
	}
}

func printFailures(out io.Writer, table results) {
	failed := table.filter(func(r result) bool { return r.Failures > 0 })
	if len(failed) == 0 {
		return
	}
	fmt.Fprint(out, "Failures:\n\n")
	for _, r := range failed {
		fmt.Fprintf(out, "- %s, %s, %s: %d, the first: `%s`\n", r.Cluster, r.Case, r.Load, r.Failures, strings.Join(strings.Fields(r.FirstFailure), " "))
	}
	fmt.Fprintln(out)
}

func valueOf(r result) float64         { return r.Value }
func cpuPerOperation(r result) float64 { return r.CPUMillis }

// groupBy keeps the groups in the order of their first results.
func groupBy[K comparable](all results, key func(result) K) []results {
	var groups []results
	positions := map[K]int{}
	for _, r := range all {
		position, known := positions[key(r)]
		if !known {
			position, positions[key(r)] = len(groups), len(groups)
			groups = append(groups, nil)
		}
		groups[position] = append(groups[position], r)
	}
	return groups
}

func (all results) filter(keep func(result) bool) results {
	return slices.DeleteFunc(slices.Clone(all), func(r result) bool { return !keep(r) })
}

func (all results) of(cluster string) results {
	return all.filter(func(r result) bool { return r.Cluster == cluster })
}

// median returns 0 if there are no results.
func (all results) median(figure func(result) float64) float64 {
	if len(all) == 0 {
		return 0
	}
	var values []float64
	for _, r := range all {
		values = append(values, figure(r))
	}
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}

func (all results) failures() int {
	sum := 0
	for _, r := range all {
		sum += r.Failures
	}
	return sum
}

func ratio(dividend, divisor float64) string {
	if dividend == 0 || divisor == 0 {
		return absent
	}
	return fmt.Sprintf("%.2f", dividend/divisor)
}

// rounded keeps all integer digits, and decimals up to the number of significant digits.
func rounded(value float64) string {
	if value <= 0 {
		return absent
	}
	integerDigits := int(math.Floor(math.Log10(value))) + 1
	return strconv.FormatFloat(value, 'f', max(0, significantDigits-integerDigits), 64)
}
