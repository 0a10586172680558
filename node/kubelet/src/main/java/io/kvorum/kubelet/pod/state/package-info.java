/** The desired and observed state of a pod, and the pure functions that compute its next actions and its status. */
@NullMarked
package io.kvorum.kubelet.pod.state;

import org.jspecify.annotations.NullMarked;
