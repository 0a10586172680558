/** Commands for pod sandboxes. */
@NullMarked
package io.kvorum.crictl.command.pod;

import org.jspecify.annotations.NullMarked;
