/** What objects count in a namespace's ResourceQuotas. Pure functions of the objects. */
@NullMarked
package io.kvorum.kinds.quota;

import org.jspecify.annotations.NullMarked;
