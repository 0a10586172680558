/** The workload kinds of the apps group, and ReplicationController. */
@NullMarked
package io.kvorum.kinds.apps;

import org.jspecify.annotations.NullMarked;
