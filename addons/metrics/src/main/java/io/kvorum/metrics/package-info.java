/** The API {@code metrics.k8s.io}: what nodes and pods use now, asked of the nodes when somebody wants to know. */
@NullMarked
package io.kvorum.metrics;

import org.jspecify.annotations.NullMarked;
