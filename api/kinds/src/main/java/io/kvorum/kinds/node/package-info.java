/** The node.k8s.io group: RuntimeClasses. */
@NullMarked
package io.kvorum.kinds.node;

import org.jspecify.annotations.NullMarked;
