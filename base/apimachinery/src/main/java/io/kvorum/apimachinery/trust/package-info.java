/** The permitted writer and the reach of each field that built-in code acts on. */
@NullMarked
package io.kvorum.apimachinery.trust;

import org.jspecify.annotations.NullMarked;
