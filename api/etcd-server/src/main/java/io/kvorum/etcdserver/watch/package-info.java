/** etcd's Watch service. */
@NullMarked
package io.kvorum.etcdserver.watch;

import org.jspecify.annotations.NullMarked;
