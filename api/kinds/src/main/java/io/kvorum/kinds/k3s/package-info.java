/** The kinds that K3s adds to Kubernetes. */
@NullMarked
package io.kvorum.kinds.k3s;

import org.jspecify.annotations.NullMarked;
