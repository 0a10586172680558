/** Disks that storage networks bring to the node, whichever network it is: what is on them, and who has them in turn. */
@NullMarked
package io.kvorum.kubelet.disk;

import org.jspecify.annotations.NullMarked;
