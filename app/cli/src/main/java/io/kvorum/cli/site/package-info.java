/** The commands {@code site} and {@code upgrade}. */
@NullMarked
package io.kvorum.cli.site;

import org.jspecify.annotations.NullMarked;
