/** One-way steps for ingress objects that earlier releases stored. */
@NullMarked
package io.kvorum.ingress.migration;

import org.jspecify.annotations.NullMarked;
