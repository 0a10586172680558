/**
 * Forecasts which workloads survive the loss of a host. The leader simulates each loss and stores the result in a ConfigMap, and each
 * server's status combines that with the current pods and quorum.
 */
@NullMarked
package io.kvorum.status.forecast;

import org.jspecify.annotations.NullMarked;
