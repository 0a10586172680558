/** The kubelet, which runs the pods of a node. */
@NullMarked
package io.kvorum.kubelet;

import org.jspecify.annotations.NullMarked;
