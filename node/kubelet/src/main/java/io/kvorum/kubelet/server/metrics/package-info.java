/** The metrics endpoints and the Summary API of the kubelet. */
@NullMarked
package io.kvorum.kubelet.server.metrics;

import org.jspecify.annotations.NullMarked;
