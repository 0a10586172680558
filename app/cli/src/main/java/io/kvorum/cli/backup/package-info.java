/** The {@code backup} commands. */
@NullMarked
package io.kvorum.cli.backup;

import org.jspecify.annotations.NullMarked;
