/** The store behind the etcd API, and the API's settings. */
@NullMarked
package io.kvorum.etcdserver.backend;

import org.jspecify.annotations.NullMarked;
