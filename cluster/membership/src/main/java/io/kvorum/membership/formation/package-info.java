/** Lets hosts with the same configuration find their cluster, or create it. */
@NullMarked
package io.kvorum.membership.formation;

import org.jspecify.annotations.NullMarked;
