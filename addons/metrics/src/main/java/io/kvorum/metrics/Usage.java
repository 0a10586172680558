package io.kvorum.metrics;

/** CPU and memory usage. */
record Usage(double cores, double bytes) {}
