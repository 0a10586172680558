/** Authorization, errors and message conversion shared by the gRPC services. */
@NullMarked
package io.kvorum.etcdserver.rpc;

import org.jspecify.annotations.NullMarked;
