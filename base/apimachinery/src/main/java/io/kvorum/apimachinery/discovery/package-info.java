/** The discovery documents, generated from the catalogue. */
@NullMarked
package io.kvorum.apimachinery.discovery;

import org.jspecify.annotations.NullMarked;
