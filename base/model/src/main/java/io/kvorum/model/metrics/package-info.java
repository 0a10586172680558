/** Histograms and the Prometheus text format, without a metrics library; see docs/decisions/metrics.md. */
@NullMarked
package io.kvorum.model.metrics;

import org.jspecify.annotations.NullMarked;
