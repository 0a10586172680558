/** Tests of S3 snapshots against a third-party S3 server. */
@NullMarked
package io.kvorum.s3proof;

import org.jspecify.annotations.NullMarked;
