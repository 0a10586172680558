/** Connections to etcd: endpoint selection, failover, TLS and authentication. */
@NullMarked
package io.kvorum.etcdctl.wire;

import org.jspecify.annotations.NullMarked;
