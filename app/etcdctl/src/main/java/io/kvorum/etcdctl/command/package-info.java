/** The command tree, help and completion. The subpackages contain the other commands. */
@NullMarked
package io.kvorum.etcdctl.command;

import org.jspecify.annotations.NullMarked;
