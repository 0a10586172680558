/** Compact metric types, the Prometheus text format, and the metrics of the process and the datastore. */
@NullMarked
package io.kvorum.apiserver.metrics;

import org.jspecify.annotations.NullMarked;
