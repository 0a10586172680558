/** The CronJob controller. */
@NullMarked
package io.kvorum.controllers.cronjob;

import org.jspecify.annotations.NullMarked;
