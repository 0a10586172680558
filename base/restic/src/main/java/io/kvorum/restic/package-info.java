/** Runs restic against repository files that Kvorum stores, so that restic needs no credentials of a target. */
@NullMarked
package io.kvorum.restic;

import org.jspecify.annotations.NullMarked;
