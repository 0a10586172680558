/** Kinds that are read from CustomResourceDefinitions. */
@NullMarked
package io.kvorum.kinds.custom;

import org.jspecify.annotations.NullMarked;
