/** The node's part of backups: consistent copies of its local-path volumes, and their restore. */
@NullMarked
package io.kvorum.volumebackup;

import org.jspecify.annotations.NullMarked;
