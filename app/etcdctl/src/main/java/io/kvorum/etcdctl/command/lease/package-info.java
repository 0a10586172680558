/** Commands for leases, locks and elections. */
@NullMarked
package io.kvorum.etcdctl.command.lease;

import org.jspecify.annotations.NullMarked;
