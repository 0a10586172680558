/** The command-line interface, with one class per command. Only command-line tools write to standard output. */
@NullMarked
package io.kvorum.cli;

import org.jspecify.annotations.NullMarked;
