/** Crash-safe operations on files and directories. */
@NullMarked
package io.kvorum.files;

import org.jspecify.annotations.NullMarked;
