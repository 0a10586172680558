/** Requests for certificates. */
@NullMarked
package io.kvorum.kinds.certificates;

import org.jspecify.annotations.NullMarked;
