/** etcd's gRPC services other than Watch. */
@NullMarked
package io.kvorum.etcdserver.service;

import org.jspecify.annotations.NullMarked;
