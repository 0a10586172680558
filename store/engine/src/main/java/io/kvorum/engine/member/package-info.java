/** Adds, promotes and removes cluster members. */
@NullMarked
package io.kvorum.engine.member;

import org.jspecify.annotations.NullMarked;
