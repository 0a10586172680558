/** Compiles regular expressions from users. A module that uses this package declares the dependency on RE2/J. */
@NullMarked
package io.kvorum.model.regex;

import org.jspecify.annotations.NullMarked;
