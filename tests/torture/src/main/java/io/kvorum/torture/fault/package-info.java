/** Fault schedules, fault injection and the recovery check. */
@NullMarked
package io.kvorum.torture.fault;

import org.jspecify.annotations.NullMarked;
