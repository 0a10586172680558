/** Reads and writes the file format of bbolt, which etcd uses for its database and snapshots. */
@NullMarked
package io.kvorum.snapshot.bbolt;

import org.jspecify.annotations.NullMarked;
