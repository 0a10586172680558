/** Selects a server's datastore, migrates a cluster to embedded etcd, and resets or restores it. */
@NullMarked
package io.kvorum.datastore;

import org.jspecify.annotations.NullMarked;
