/** Records the durations and counts that the kubelet and the service proxy export as metrics. */
@NullMarked
package io.kvorum.kubelet.meter;

import org.jspecify.annotations.NullMarked;
