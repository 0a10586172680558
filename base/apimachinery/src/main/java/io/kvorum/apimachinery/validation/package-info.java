/** The validation that all kinds share. */
@NullMarked
package io.kvorum.apimachinery.validation;

import org.jspecify.annotations.NullMarked;
