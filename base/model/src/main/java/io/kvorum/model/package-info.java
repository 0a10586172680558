/** Value types that all modules share. Depends only on the JDK. */
@NullMarked
package io.kvorum.model;

import org.jspecify.annotations.NullMarked;
