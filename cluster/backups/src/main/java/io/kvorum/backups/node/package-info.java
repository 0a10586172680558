/** The cluster's nodes and volumes, and the jobs that the nodes run. */
@NullMarked
package io.kvorum.backups.node;

import org.jspecify.annotations.NullMarked;
