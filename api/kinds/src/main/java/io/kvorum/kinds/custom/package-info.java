/** Kinds defined by CustomResourceDefinitions. */
@NullMarked
package io.kvorum.kinds.custom;

import org.jspecify.annotations.NullMarked;
