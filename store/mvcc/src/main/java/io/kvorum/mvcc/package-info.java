/** etcd's data model as a deterministic state machine. */
@NullMarked
package io.kvorum.mvcc;

import org.jspecify.annotations.NullMarked;
