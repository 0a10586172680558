/** The {@code Store} on an external etcd cluster, through its gRPC API. */
@NullMarked
package io.kvorum.externaletcd;

import org.jspecify.annotations.NullMarked;
