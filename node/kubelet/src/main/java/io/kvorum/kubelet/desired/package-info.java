/** Computes a pod's resources, environment and downward API fields from its spec, without the runtime or threads. */
@NullMarked
package io.kvorum.kubelet.desired;

import org.jspecify.annotations.NullMarked;
