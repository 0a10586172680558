/** Ingresses, network policies and the addresses of Services. */
@NullMarked
package io.kvorum.kinds.networking;

import org.jspecify.annotations.NullMarked;
