/** Jobs and CronJobs. */
@NullMarked
package io.kvorum.kinds.batch;

import org.jspecify.annotations.NullMarked;
