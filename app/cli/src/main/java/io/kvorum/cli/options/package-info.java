/** Settings, defaults and output formats that several commands share. */
@NullMarked
package io.kvorum.cli.options;

import org.jspecify.annotations.NullMarked;
