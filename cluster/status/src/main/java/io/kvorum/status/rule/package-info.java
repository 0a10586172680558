/** The limits and comparisons that the status and the doctor share. */
@NullMarked
package io.kvorum.status.rule;

import org.jspecify.annotations.NullMarked;
