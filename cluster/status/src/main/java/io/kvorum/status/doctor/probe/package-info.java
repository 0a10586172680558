/** Gathers facts from this host and the cluster's other nodes, with deadlines and without changing anything. */
@NullMarked
package io.kvorum.status.doctor.probe;

import org.jspecify.annotations.NullMarked;
