/** The places that store backups: buckets, directories and other servers. */
@NullMarked
package io.kvorum.backups.storage;

import org.jspecify.annotations.NullMarked;
