/** What happens when the node runs short of memory, disk or processes: images go first, then pods. */
@NullMarked
package io.kvorum.kubelet.eviction;

import org.jspecify.annotations.NullMarked;
