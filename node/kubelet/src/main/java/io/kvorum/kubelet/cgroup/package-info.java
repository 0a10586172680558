/** Resource isolation: the cgroups of the node, the QoS classes, pods and containers. */
@NullMarked
package io.kvorum.kubelet.cgroup;

import org.jspecify.annotations.NullMarked;
