/** Converts pods to CRI sandboxes and containers, and reads their state and logs from the runtime. */
@NullMarked
package io.kvorum.kubelet.pod.runtime;

import org.jspecify.annotations.NullMarked;
