/** The schemas of API types. */
@NullMarked
package io.kvorum.apimachinery.schema;

import org.jspecify.annotations.NullMarked;
