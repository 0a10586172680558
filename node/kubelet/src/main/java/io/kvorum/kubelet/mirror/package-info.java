/** The embedded registry mirror: each node serves its images, and containerd tries the other nodes before any registry. */
@NullMarked
package io.kvorum.kubelet.mirror;

import org.jspecify.annotations.NullMarked;
