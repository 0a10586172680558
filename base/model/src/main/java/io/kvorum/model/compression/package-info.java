/** Decompresses data from outside, with a size limit. */
@NullMarked
package io.kvorum.model.compression;

import org.jspecify.annotations.NullMarked;
