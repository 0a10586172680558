/** The command tree, help and completion. The subpackages contain the other commands. */
@NullMarked
package io.kvorum.crictl.command;

import org.jspecify.annotations.NullMarked;
