/** The syntax of names and labels. */
@NullMarked
package io.kvorum.apimachinery.naming;

import org.jspecify.annotations.NullMarked;
