/** The {@code Store} on an etcd cluster that runs elsewhere, by its gRPC API. */
@NullMarked
package io.kvorum.externaletcd;

import org.jspecify.annotations.NullMarked;
