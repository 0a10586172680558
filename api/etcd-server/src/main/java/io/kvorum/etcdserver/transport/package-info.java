/** Client listeners and TLS. */
@NullMarked
package io.kvorum.etcdserver.transport;

import org.jspecify.annotations.NullMarked;
