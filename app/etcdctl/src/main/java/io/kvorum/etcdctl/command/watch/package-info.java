/** The watch command. */
@NullMarked
package io.kvorum.etcdctl.command.watch;

import org.jspecify.annotations.NullMarked;
