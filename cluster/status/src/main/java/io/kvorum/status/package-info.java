/** Collects the health of the cluster for {@code k3s status} and the status page. */
@NullMarked
package io.kvorum.status;

import org.jspecify.annotations.NullMarked;
