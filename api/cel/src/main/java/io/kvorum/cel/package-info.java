/** The Common Expression Language (CEL) as Kubernetes defines it: compilation, cost limits and evaluation. */
@NullMarked
package io.kvorum.cel;

import org.jspecify.annotations.NullMarked;
