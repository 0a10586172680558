/** Commands for containers. */
@NullMarked
package io.kvorum.crictl.command.container;

import org.jspecify.annotations.NullMarked;
