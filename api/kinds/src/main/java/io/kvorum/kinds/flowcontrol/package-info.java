/** The kinds of API Priority and Fairness. */
@NullMarked
package io.kvorum.kinds.flowcontrol;

import org.jspecify.annotations.NullMarked;
