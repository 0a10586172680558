/** The OpenAPI v2 and v3 documents, generated from the catalogue. */
@NullMarked
package io.kvorum.apimachinery.openapi;

import org.jspecify.annotations.NullMarked;
