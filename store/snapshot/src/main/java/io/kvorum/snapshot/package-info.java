/** Snapshots in etcd's file format: catalogue, schedule and restore. */
@NullMarked
package io.kvorum.snapshot;

import org.jspecify.annotations.NullMarked;
