/** The storage format, reads and conditional writes. */
@NullMarked
package io.kvorum.registry.storage;

import org.jspecify.annotations.NullMarked;
