/** Exec, attach and port forwarding through the runtime's streaming server. */
@NullMarked
package io.kvorum.crictl.stream;

import org.jspecify.annotations.NullMarked;
