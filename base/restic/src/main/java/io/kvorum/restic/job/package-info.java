/** The messages between the server that runs a backup or restore and a node. They are sent as JSON, so names must not change. */
@NullMarked
package io.kvorum.restic.job;

import org.jspecify.annotations.NullMarked;
