/** Automatic defragmentation: the leader's coordinator and each member's part. */
@NullMarked
package io.kvorum.engine.defrag;

import org.jspecify.annotations.NullMarked;
