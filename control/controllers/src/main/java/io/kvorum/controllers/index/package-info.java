/** Indexes that let controllers find related objects without scanning a kind or a namespace. */
@NullMarked
package io.kvorum.controllers.index;

import org.jspecify.annotations.NullMarked;
