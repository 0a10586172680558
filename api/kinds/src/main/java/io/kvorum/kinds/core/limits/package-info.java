/** LimitRanges and ResourceQuotas. */
@NullMarked
package io.kvorum.kinds.core.limits;

import org.jspecify.annotations.NullMarked;
