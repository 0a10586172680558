/** Dynamic Resource Allocation (DRA): prepares the devices of pods' resource claims on this node. */
@NullMarked
package io.kvorum.kubelet.claims;

import org.jspecify.annotations.NullMarked;
