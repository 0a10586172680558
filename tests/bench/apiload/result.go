package main

const (
	upstream = "upstream"
	kvorum   = "kvorum"
	// The previous release of Kvorum.
	previous = "previous"
)

// settings holds the options that must be equal for results to share a table.
type settings struct {
	Encoding    string `json:"encoding"`
	Servers     int    `json:"servers"`
	SizePercent int    `json:"sizePercent"`
	Seconds     int    `json:"seconds"`
}

// runLabels identifies one run of a case.
type runLabels struct {
	Cluster string `json:"cluster"`
	Version string `json:"version"`
	Case    string `json:"case"`
	settings
}

// result is one line of the results file: one load in one run. Figures that do not apply are zero.
type result struct {
	runLabels
	Load         string  `json:"load"`
	Title        string  `json:"title"`
	Value        float64 `json:"value"`
	Unit         string  `json:"unit"`
	Done         int     `json:"done,omitempty"`
	Elapsed      float64 `json:"elapsedSeconds,omitempty"`
	CPUMillis    float64 `json:"cpuMillisPerOperation,omitempty"`
	P50Millis    float64 `json:"p50Millis,omitempty"`
	P99Millis    float64 `json:"p99Millis,omitempty"`
	RSSMB        float64 `json:"rssMB,omitempty"`
	Failures     int     `json:"failures"`
	FirstFailure string  `json:"firstFailure,omitempty"`
}
