/** Backups of the datastore, the configuration and all local-path volumes: the schedule, the commands and their health. */
@NullMarked
package io.kvorum.backups;

import org.jspecify.annotations.NullMarked;
