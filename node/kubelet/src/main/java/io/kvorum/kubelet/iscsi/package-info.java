/** Disks of iSCSI targets, by the host's open-iscsi: how the node logs in to them, and brings their file systems to pods. */
@NullMarked
package io.kvorum.kubelet.iscsi;

import org.jspecify.annotations.NullMarked;
