/** On-demand and scheduled snapshots, on disk and in S3. */
@NullMarked
package io.kvorum.snapshots;

import org.jspecify.annotations.NullMarked;
