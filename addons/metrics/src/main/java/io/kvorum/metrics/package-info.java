/** The {@code metrics.k8s.io} API: the current resource usage of nodes and pods, scraped on demand. */
@NullMarked
package io.kvorum.metrics;

import org.jspecify.annotations.NullMarked;
