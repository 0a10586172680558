/** Direct access to Linux: mounts, cgroups, quotas and host information. */
@NullMarked
package io.kvorum.kubelet.linux;

import org.jspecify.annotations.NullMarked;
