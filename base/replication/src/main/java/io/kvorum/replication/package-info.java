/** The record of a replicated volume and the decisions of its copies, without I/O. */
@NullMarked
package io.kvorum.replication;

import org.jspecify.annotations.NullMarked;
