/** Rules that users write in the Common Expression Language (CEL), as Kubernetes has it: compiled, bounded, evaluated. */
@NullMarked
package io.kvorum.cel;

import org.jspecify.annotations.NullMarked;
