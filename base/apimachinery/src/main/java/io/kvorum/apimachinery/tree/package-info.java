/** Null-safe access to JSON trees. */
@NullMarked
package io.kvorum.apimachinery.tree;

import org.jspecify.annotations.NullMarked;
