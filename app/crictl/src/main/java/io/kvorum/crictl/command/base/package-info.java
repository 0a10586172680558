/** The base class of the commands, and flags that several commands share. */
@NullMarked
package io.kvorum.crictl.command.base;

import org.jspecify.annotations.NullMarked;
