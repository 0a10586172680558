/** Commands for alarms, endpoint status, defragmentation, snapshots and performance checks. */
@NullMarked
package io.kvorum.etcdctl.command.maintenance;

import org.jspecify.annotations.NullMarked;
