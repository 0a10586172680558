/** iSCSI volumes: logs in to targets with the host's open-iscsi and mounts their file systems for pods. */
@NullMarked
package io.kvorum.kubelet.iscsi;

import org.jspecify.annotations.NullMarked;
