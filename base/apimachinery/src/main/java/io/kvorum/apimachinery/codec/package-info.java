/** Encodes and decodes objects as JSON and YAML, and negotiates the content type. */
@NullMarked
package io.kvorum.apimachinery.codec;

import org.jspecify.annotations.NullMarked;
