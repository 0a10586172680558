/** Tests the pod network from a network namespace that is attached like a pod's. */
@NullMarked
package io.kvorum.network.probe;

import org.jspecify.annotations.NullMarked;
