/** Static pods and their mirror pods. */
@NullMarked
package io.kvorum.kubelet.manifest;

import org.jspecify.annotations.NullMarked;
