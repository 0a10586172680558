/** The {@code doctor} command, and its discovery of this host's configuration. */
@NullMarked
package io.kvorum.cli.doctor;

import org.jspecify.annotations.NullMarked;
