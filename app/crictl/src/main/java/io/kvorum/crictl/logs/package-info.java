/** Reads container logs from the runtime's files. */
@NullMarked
package io.kvorum.crictl.logs;

import org.jspecify.annotations.NullMarked;
