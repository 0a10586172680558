/** Runs etcd's Java client against Kvorum and etcd. */
@NullMarked
package io.kvorum.jetcd;

import org.jspecify.annotations.NullMarked;
