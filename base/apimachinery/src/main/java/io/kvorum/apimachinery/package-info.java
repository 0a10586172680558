/** The catalogue of Kubernetes types, and the operations on objects that need no I/O. */
@NullMarked
package io.kvorum.apimachinery;

import org.jspecify.annotations.NullMarked;
