/** Memory management and signal handling of a running server or agent. */
@NullMarked
package io.kvorum.cli.process;

import org.jspecify.annotations.NullMarked;
