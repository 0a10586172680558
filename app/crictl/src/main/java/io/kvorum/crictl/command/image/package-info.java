/** Commands for images. */
@NullMarked
package io.kvorum.crictl.command.image;

import org.jspecify.annotations.NullMarked;
