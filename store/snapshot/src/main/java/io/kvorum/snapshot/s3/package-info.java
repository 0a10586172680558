/** Snapshots in S3 or S3-compatible object storage. */
@NullMarked
package io.kvorum.snapshot.s3;

import org.jspecify.annotations.NullMarked;
