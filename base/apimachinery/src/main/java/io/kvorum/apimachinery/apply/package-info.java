/** Field ownership ({@code managedFields}) and server-side apply. */
@NullMarked
package io.kvorum.apimachinery.apply;

import org.jspecify.annotations.NullMarked;
