/** The content of a target: one restic repository for the cluster, and one for each volume. */
@NullMarked
package io.kvorum.backups.repository;

import org.jspecify.annotations.NullMarked;
