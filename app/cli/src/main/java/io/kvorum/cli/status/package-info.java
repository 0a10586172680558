/** The command {@code k3s status}. */
@NullMarked
package io.kvorum.cli.status;

import org.jspecify.annotations.NullMarked;
