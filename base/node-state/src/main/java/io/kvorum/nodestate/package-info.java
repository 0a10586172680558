/** The table of Kvorum's own files on a node. */
@NullMarked
package io.kvorum.nodestate;

import org.jspecify.annotations.NullMarked;
