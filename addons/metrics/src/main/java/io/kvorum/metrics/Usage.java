package io.kvorum.metrics;

/** Processor time and memory in use. */
record Usage(double cores, double bytes) {}
