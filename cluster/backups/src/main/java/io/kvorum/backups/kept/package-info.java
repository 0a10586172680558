/** The deleted and replaced data that the nodes keep, as a server sees it. */
@NullMarked
package io.kvorum.backups.kept;

import org.jspecify.annotations.NullMarked;
